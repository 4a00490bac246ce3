#!/bin/bash
# Takes the pictures of the web page again, from pivm demo --serve.
# Needs Chromium, Node with playwright-core, and pngquant.
# Usage: take.sh [ADDRESS]    with the address of a demo that nobody has logged in to yet
set -e
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
cd "$work"
trap 'kill $demo 2>/dev/null; rm -rf "$work"' EXIT

address=$1
if [ -z "$address" ]; then
  PIVM_ACTOR=human "$here/../../pivm" demo --serve >said 2>&1 & demo=$!
  until address=$(grep -m1 -o '^http://[^ ]*' said); do kill -0 $demo; sleep .2; done
fi
NODE_PATH=${NODE_PATH:-$(npm root -g)} node - "$address" <<'JS'
const { chromium } = require("playwright-core");
(async () => {
  const base = process.argv[2];
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM || "/usr/bin/chromium",
    args: ["--disable-gpu", "--disable-background-networking", "--disable-component-update"],
  });
  const page = await browser.newPage({ viewport: { width: 1400, height: 1000 } });
  page.setDefaultTimeout(120000);
  await page.goto(base);
  await page.fill("#u", "root@pam");
  await page.fill("#p", "simulated");
  await page.click("button.main");
  const take = (name, height) =>
    page.screenshot({ path: name + ".png", fullPage: true, clip: { x: 0, y: 0, width: 1400, height } });
  // The demo applies a commit after the first login.
  await page.waitForSelector(".recent g:has(.b-works):has-text('growing')");
  // Let the step last long enough for its label to fit.
  await page.waitForTimeout(3000);
  await page.reload();
  await take("map", 780);
  await page.waitForSelector("text=/Newest commit.*More room/");
  for (const [name, path, ready, height] of [
    ["plan", "plan", ".item >> text=More memory for reports", 1040],
    ["guest", "guests/100", ".why >> text=More memory", 1060],
  ]) {
    await page.goto(base + path);
    await page.waitForSelector(ready);
    await take(name, height);
  }
  await browser.close();
})();
JS
for name in map plan guest; do pngquant --force --speed 1 --output "$here/$name.png" 64 $name.png; done
ls -l "$here"/*.png
