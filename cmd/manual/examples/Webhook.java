import com.sun.net.httpserver.*;
import java.io.*;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

public class Webhook {
    public static void main(String[] args) throws Exception {
        byte[] key = Base64.getDecoder().decode(System.getenv("KEY").substring("whsec_".length()));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 8099), 0);
        server.createContext("/", http -> {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            InputStream in = http.getRequestBody();
            for (int b; body.size() < (1 << 20) && (b = in.read()) >= 0; ) body.write(b);
            Headers headers = http.getRequestHeaders();
            boolean valid = verify(mac, headers, body.toByteArray());
            if (valid) { // store the event here
                System.out.println(headers.getFirst("webhook-id") + " " + body.toString("UTF-8"));
            }
            http.sendResponseHeaders(valid ? 204 : 401, -1);
            http.close();
        });
        server.start();
    }

    static synchronized boolean verify(Mac mac, Headers headers, byte[] body) throws IOException {
        String sent = headers.getFirst("webhook-timestamp");
        String signatures = headers.getFirst("webhook-signature");
        if (signatures == null || sent == null || !sent.matches("\\d{1,12}")) return false;
        if (Math.abs(System.currentTimeMillis() / 1000 - Long.parseLong(sent)) > 300) return false;
        mac.update((headers.getFirst("webhook-id") + "." + sent + ".").getBytes("UTF-8"));
        String want = "v1," + Base64.getEncoder().encodeToString(mac.doFinal(body));
        for (String s : signatures.split(" ")) {
            if (MessageDigest.isEqual(want.getBytes("UTF-8"), s.getBytes("UTF-8"))) return true;
        }
        return false;
    }
}
