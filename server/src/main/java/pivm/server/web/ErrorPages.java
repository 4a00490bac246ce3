package pivm.server.web;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.Charset;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import pivm.server.page.Html;
import pivm.server.page.PageFrame;
import pivm.server.page.Pages;
import pivm.server.service.PageHeader;

/** Replaces the web server library's error pages with PIVM's own. */
final class ErrorPages extends ErrorHandler {

  /** A page without information about the cluster or the user. */
  static String page(String sentence, String next) {
    Html body = Pages.problem(sentence, next);
    return new PageFrame(new PageHeader("PIVM")).page("", "PIVM", body);
  }

  @Override
  protected void writeErrorHtml(
      Request request,
      Writer writer,
      Charset charset,
      int code,
      @Nullable String message,
      @Nullable Throwable cause)
      throws IOException {
    writer.write(PageRoutes.marked(page(sentence(code, cause), next(request)), request));
  }

  @Override
  protected void generateResponse(
      Request request,
      Response response,
      int code,
      @Nullable String message,
      @Nullable Throwable cause,
      Callback callback)
      throws IOException {
    CrossSiteGuard.protect(response);
    super.generateResponse(request, response, code, message, cause, callback);
  }

  private static String sentence(int code, @Nullable Throwable cause) {
    for (Throwable one = cause; one != null; one = one.getCause()) {
      if (one instanceof TimeoutException) {
        return "The cluster didn't respond within 30 seconds.";
      }
    }
    return code < HttpStatus.INTERNAL_SERVER_ERROR_500
        ? "Your browser sent a request that PIVM can't process."
        : "PIVM failed to show this page.";
  }

  /** The advice for the user. A page may follow a form, whose request was then carried out. */
  static String next(Request request) {
    return request.getMethod().equals("GET")
        ? "Reload the page in a minute."
        : "The request may or may not have been carried out. Check the guest and the history before"
            + " you try again.";
  }
}
