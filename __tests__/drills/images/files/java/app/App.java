import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;

/** Answers with its home and the largest heap. */
class App {
  public static void main(String[] args) throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress(Integer.parseInt(System.getenv("PORT"))), 0);
    server.createContext("/", exchange -> {
      long heapMiB = Runtime.getRuntime().maxMemory() >> 20;
      byte[] answer = ("{\"home\":\"" + System.getenv("HOME") + "\",\"heapMiB\":" + heapMiB + "}").getBytes();
      exchange.sendResponseHeaders(200, answer.length);
      exchange.getResponseBody().write(answer);
      exchange.close();
    });
    server.start();
  }
}
