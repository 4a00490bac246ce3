// Updates a page when something changes. Without this script, the user has to reload the page.
const events = new URL("events", document.currentScript.src);
const content = document.querySelector("#content[data-live]");

// Updates must not discard the user's input, but urgent notices are still shown.
const isBusy = () =>
  content.querySelector("input:checked:not([checked]), input:focus, textarea:focus") ||
  [...content.querySelectorAll("input[type=radio][checked]")].some((one) => !one.checked) ||
  [...content.querySelectorAll("input[name^=type-]")].some((one) => one.value) ||
  content.querySelector("form.halves");

function renew(old, fresh) {
  // Sections that the user has expanded stay expanded.
  const open = [...old.querySelectorAll("details")].map((one) => one.open);
  fresh.querySelectorAll("details").forEach((one, i) => (one.open = open[i] ?? one.open));
  old.replaceChildren(...fresh.childNodes);
}

let asking = false;
let missed = false;

async function update() {
  if (asking || document.hidden) {
    missed = true;
    return;
  }
  asking = true;
  missed = false;
  try {
    const answer = await fetch(location.href, { headers: { "X-By-Itself": "1" } });
    // The session has expired: tell the user instead of showing stale content.
    if (answer.status === 401) location.reload();
    if (!answer.ok) return;
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    const parts = page.querySelectorAll("[data-live]");
    document.querySelectorAll("[data-live]").forEach((old, i) => {
      if (parts[i] && (old.dataset.live === "always" || !isBusy())) renew(old, parts[i]);
    });
    document.title = page.title;
  } finally {
    asking = false;
    if (missed && !document.hidden) update();
  }
}

// Without HTTP/2, a browser opens at most six connections per server, so one tab listens for all.
const tabs = new BroadcastChannel(events.href);

function listen() {
  new EventSource(events).addEventListener("message", () => {
    tabs.postMessage("changed");
    update();
  });
}

async function listenInTurn() {
  const loaded = Date.now();
  await navigator.locks.request(events.href, () => {
    listen();
    // Catch up on changes that happened while no tab was listening.
    if (Date.now() - loaded > 1000) update();
    return new Promise(() => {});
  });
}

if (content) {
  tabs.addEventListener("message", update);
  if (navigator.locks) listenInTurn();
  else listen();
  document.addEventListener("visibilitychange", () => missed && update());
  // The data that the page is waiting for may have arrived before it started listening.
  if (document.querySelector("[role=status]")) setTimeout(update, 1500);
}
