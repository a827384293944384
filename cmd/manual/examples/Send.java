import java.io.*;
import java.net.*;
import java.security.SecureRandom;
import java.util.*;
import java.util.regex.*;

public class Send {
    public static void main(String[] args) throws Exception {
        String params = "{\"code\":\"" + (100000 + new SecureRandom().nextInt(900000)) + "\"}";
        String ref = UUID.randomUUID().toString(); // store the ref and the id with the login
        String form = "phone=" + URLEncoder.encode(args[0], "UTF-8") + "&ref=" + ref
            + "&ttl=300&template=SMS_100000001&params=" + URLEncoder.encode(params, "UTF-8");
        String id = field(call("POST", "send", form), "id");
        for (int i = 0; i < 30; i++) {
            Thread.sleep(2000);
            String result = call("GET", "messages/" + id, null), state = field(result, "state");
            System.out.println(id + " " + state + " " + field(result, "reason"));
            if (!state.equals("waiting") && !state.equals("sent")) break;
        }
    }

    // Returns the answer. Repeats the same request after a temporary failure.
    static String call(String method, String path, String form) throws Exception {
        URL url = URI.create("http://127.0.0.1:8775/api/sms/" + path).toURL();
        String login = Base64.getEncoder().encodeToString("web:secret".getBytes("UTF-8"));
        for (int attempt = 1; ; attempt++) {
            int wait = attempt;
            String body;
            try {
                HttpURLConnection http = (HttpURLConnection) url.openConnection();
                http.setRequestMethod(method);
                http.setRequestProperty("Authorization", "Basic " + login);
                http.setConnectTimeout(5000);
                http.setReadTimeout(15000);
                http.setDoOutput(form != null);
                if (form != null) http.getOutputStream().write(form.getBytes("UTF-8"));
                int status = http.getResponseCode();
                body = read(status < 400 ? http.getInputStream() : http.getErrorStream());
                if (!field(body, "code").isEmpty() && status != 429 && status < 500) {
                    if (status == 200) return body;
                    throw new IllegalArgumentException("refused: " + body);
                }
                wait = http.getHeaderFieldInt("Retry-After", wait);
            } catch (IOException e) {
                body = e.toString();
            }
            if (attempt == 5 || wait > 60) {
                throw new IOException("retry later with the same ref: " + body);
            }
            Thread.sleep(wait * 1000L);
        }
    }

    static String read(InputStream stream) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (InputStream in = stream) {
            for (int b; in != null && (b = in.read()) >= 0; ) body.write(b);
        }
        return body.toString("UTF-8");
    }

    // Java 8 has no JSON parser. In your application, use Jackson or Gson instead.
    static String field(String json, String name) {
        Matcher m = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(json);
        return m.find() ? m.group(1) : "";
    }
}
