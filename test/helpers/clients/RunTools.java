import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Kafka's command line tools one after the other in one JVM, since a start of its own would cost each of them two seconds of a core.
 * A line of stdin is a call: main class, standard input and arguments, in base64 with spaces between them. A line of stdout is its answer:
 * exit status, standard output, standard error.
 */
public class RunTools {
    /** Many tools catch whatever is thrown, and exit once more: only the first exit counts, and what was printed before it. */
    static volatile Integer status;
    static ByteArrayOutputStream out;
    static ByteArrayOutputStream err;
    /** What has to be done before the JVM of a tool ends: the producer sends its last records then. */
    static final List<Runnable> hooks = new CopyOnWriteArrayList<>();

    // A tool that is given up still ends some time later, and its status would count for the next one.
    static final int toolPatienceMs = 200_000;
    static final int hookPatienceMs = 15_000;

    static synchronized void exited(int newStatus) {
        end(newStatus);
        throw new SecurityException("exit " + newStatus);
    }

    static synchronized void end(int newStatus) {
        if (status != null) return;
        status = newStatus;
        System.setOut(new PrintStream(OutputStream.nullOutputStream()));
        System.setErr(new PrintStream(OutputStream.nullOutputStream()));
    }

    public static void main(String[] none) throws Exception {
        PrintStream answers = System.out;
        InputStream calls = System.in;
        Exit.setExitProcedure((status, message) -> exited(status));
        Exit.setHaltProcedure((status, message) -> exited(status));
        System.setSecurityManager(new SecurityManager() {
            @Override
            public void checkExit(int status) {
                exited(status);
            }

            @Override
            public void checkPermission(java.security.Permission permission) {
            }
        });
        Exit.setShutdownHookAdder((name, hook) -> hooks.add(hook));
        BufferedReader lines = new BufferedReader(new InputStreamReader(calls, StandardCharsets.US_ASCII));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] parts = line.split(" ", -1);
            String[] arguments = new String[parts.length - 2];
            for (int i = 2; i < parts.length; i++) arguments[i - 2] = text(parts[i]);
            answers.println(run(text(parts[0]), bytes(parts[1]), arguments));
            answers.flush();
        }
        Runtime.getRuntime().halt(0);
    }

    private static String run(String mainClass, byte[] input, String[] arguments) throws Exception {
        out = new ByteArrayOutputStream();
        err = new ByteArrayOutputStream();
        status = null;
        hooks.clear();
        System.setIn(new ByteArrayInputStream(input));
        speak();
        Thread tool = new Thread(() -> end(statusOf(mainClass, arguments)));
        tool.start();
        tool.join(toolPatienceMs);
        if (tool.isAlive()) {
            end(-1);
            tool.interrupt();
        }
        speak();
        for (Runnable hook : hooks) finish(hook);
        return status + " " + encoded(out) + " " + encoded(err);
    }

    private static void speak() {
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private static void finish(Runnable hook) throws InterruptedException {
        Thread thread = new Thread(hook);
        thread.start();
        thread.join(hookPatienceMs);
    }

    private static int statusOf(String mainClass, String[] arguments) {
        try {
            Class.forName(mainClass).getMethod("main", String[].class).invoke(null, (Object) arguments);
            return 0;
        } catch (InvocationTargetException failure) {
            // As the JVM does with what a main method throws.
            if (status == null) System.err.println("Exception in thread \"main\" " + failure.getCause());
        } catch (ReflectiveOperationException failure) {
            System.err.println("no such tool: " + failure);
        }
        return 1;
    }

    private static byte[] bytes(String part) {
        return Base64.getDecoder().decode(part);
    }

    private static String text(String part) {
        return new String(bytes(part), StandardCharsets.UTF_8);
    }

    private static String encoded(ByteArrayOutputStream stream) {
        return Base64.getEncoder().encodeToString(stream.toByteArray());
    }
}
