import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Kafka's unmodified command line tools one at a time in one JVM, because starting a JVM takes longer than most of the tools.
 *
 * Each line of standard input is a JSON request, {main, args, stdin, timeoutMs}, and gets one line on standard output, {exitCode,
 * stdout, stderr, timedOut, stuck}. Each tool appears to have its own process: fresh static state (the tools' classes are reloaded for
 * each run, because ConsoleConsumer counts in a static field), standard streams, exit code and shutdown hooks. The hooks also run on a
 * timeout, as on SIGTERM. A tool that still does not end is `stuck`, and the host must be replaced.
 */
public final class ToolHost {
  /** Unwinds the tool's main method when it tries to exit the process. */
  private static final class Exited extends Error {
    Exited() {
      super("exit", null, false, false);
    }
  }

  /** The state of one run. `exitCode` is the status of the first exit call. */
  private static final class Run {
    final ByteArrayOutputStream stdout = new ByteArrayOutputStream();
    final ByteArrayOutputStream stderr = new ByteArrayOutputStream();
    final List<Runnable> shutdownHooks = new ArrayList<>();
    Integer exitCode = null;

    /** Emulates System.exit: runs the hooks, then ignores anything else the program does, such as printing while it unwinds. */
    void exit(int status, String message) {
      synchronized (this) {
        if (exitCode != null) throw new Exited();
        exitCode = status;
      }
      if (message != null) System.err.println(message);
      runShutdownHooks();
      System.out.flush();
      System.err.flush();
      silence();
      throw new Exited();
    }

    void runShutdownHooks() {
      List<Runnable> hooks;
      synchronized (this) {
        hooks = List.copyOf(shutdownHooks);
        shutdownHooks.clear();
      }
      for (Runnable hook : hooks) {
        try {
          hook.run();
        } catch (Throwable e) {
          // A failing hook does not matter to a process that is exiting.
        }
      }
      for (Thread hook : takeRuntimeHooks()) {
        try {
          hook.start();
          hook.join();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  /**
   * Takes the hooks that a tool registered directly with the JVM (VerifiableProducer does), since this JVM keeps running. The JVM's
   * list is private, so this needs --add-opens java.base/java.lang=ALL-UNNAMED.
   */
  private static List<Thread> takeRuntimeHooks() {
    try {
      Field field = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
      field.setAccessible(true);
      List<Thread> hooks = new ArrayList<>();
      for (Object hook : ((Map<?, ?>) field.get(null)).keySet()) hooks.add((Thread) hook);
      hooks.forEach(Runtime.getRuntime()::removeShutdownHook);
      return hooks;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void silence() {
    System.setOut(new PrintStream(new ByteArrayOutputStream(), true));
    System.setErr(new PrintStream(new ByteArrayOutputStream(), true));
  }

  /** Loads the tools' classes itself, and delegates all others to the parent. */
  private static final class ToolClassLoader extends URLClassLoader {
    private static final String ARGUMENT_PARSER = "net.sourceforge.argparse4j.";

    private static final CodeTransform USE_KAFKAS_EXIT = (code, element) -> {
      if (element instanceof InvokeInstruction call && call.owner().name().equalsString("java/lang/System") && call.name().equalsString("exit")) {
        code.invokestatic(ClassDesc.of(Exit.class.getName()), "exit", call.typeSymbol());
      } else {
        code.with(element);
      }
    };

    ToolClassLoader(URL[] urls) {
      super(urls, ToolHost.class.getClassLoader());
    }

    /** The argument parser and the verifiable clients call System.exit, which would end the host. */
    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (!name.startsWith(ARGUMENT_PARSER) && !name.startsWith("org.apache.kafka.tools.Verifiable")) return super.findClass(name);
      try (InputStream original = getResourceAsStream(name.replace('.', '/') + ".class")) {
        if (original == null) throw new ClassNotFoundException(name);
        ClassFile format = ClassFile.of();
        byte[] bytes = format.transformClass(format.parse(original.readAllBytes()), ClassTransform.transformingMethodBodies(USE_KAFKAS_EXIT));
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      boolean ofTools = Stream.of("org.apache.kafka.tools.", "org.apache.kafka.shell.", "kafka.", ARGUMENT_PARSER).anyMatch(name::startsWith);
      if (!ofTools || KEEPS_CLASSES) return super.loadClass(name, resolve);
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        if (loaded == null) {
          try {
            loaded = findClass(name);
          } catch (ClassNotFoundException e) {
            return super.loadClass(name, resolve);
          }
        }
        if (resolve) resolveClass(loaded);
        return loaded;
      }
    }
  }

  /** For benchmarks, a tool's JIT-compiled code can be kept for its next run, along with its static state. */
  private static final boolean KEEPS_CLASSES = Boolean.getBoolean("ottla.keep.classes");

  private static volatile Run current;

  public static void main(String[] arguments) throws Exception {
    PrintStream answers = System.out;
    ObjectMapper json = new ObjectMapper();
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      String name = new File(entry).getName();
      if (Stream.of("kafka-tools", "kafka-shell", "kafka_", "argparse4j").anyMatch(name::startsWith)) urls.add(new File(entry).toURI().toURL());
    }
    Exit.setExitProcedure((status, message) -> current.exit(status, message));
    Exit.setHaltProcedure((status, message) -> current.exit(status, message));
    Exit.setShutdownHookAdder((name, hook) -> current.shutdownHooks.add(hook));
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    silence();
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      answers.println(json.writeValueAsString(handle(json, json.readTree(line), urls)));
      answers.flush();
    }
    Runtime.getRuntime().halt(0);
  }

  private static ObjectNode handle(ObjectMapper json, JsonNode request, List<URL> urls) throws Exception {
    Run run = new Run();
    current = run;
    System.setIn(new ByteArrayInputStream(request.path("stdin").asText("").getBytes(StandardCharsets.UTF_8)));
    System.setOut(new PrintStream(run.stdout, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(run.stderr, true, StandardCharsets.UTF_8));
    List<String> args = new ArrayList<>();
    request.path("args").forEach(arg -> args.add(arg.asText()));
    ObjectNode answer = json.createObjectNode();
    ToolClassLoader loader = new ToolClassLoader(urls.toArray(new URL[0]));
    Thread tool = new Thread(() -> runMain(run, loader, request.path("main").asText(), args.toArray(new String[0])), "tool");
    tool.setContextClassLoader(loader);
    tool.setDaemon(true);
    tool.start();
    tool.join(request.path("timeoutMs").asLong(30000));
    boolean timedOut = tool.isAlive();
    run.runShutdownHooks();
    if (timedOut) {
      tool.join(5000);
      if (tool.isAlive()) {
        tool.interrupt();
        tool.join(2000);
      }
    }
    System.out.flush();
    System.err.flush();
    silence();
    answer.put("exitCode", run.exitCode == null ? 0 : run.exitCode);
    answer.put("stdout", run.stdout.toString(StandardCharsets.UTF_8));
    answer.put("stderr", run.stderr.toString(StandardCharsets.UTF_8));
    answer.put("timedOut", timedOut);
    answer.put("stuck", tool.isAlive());
    return answer;
  }

  private static void runMain(Run run, ClassLoader loader, String main, String[] args) {
    try {
      loader.loadClass(main).getMethod("main", String[].class).invoke(null, (Object) args);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Exited) return;
      // The JVM does the same for an uncaught exception in the main thread.
      e.getCause().printStackTrace();
      if (run.exitCode == null) run.exitCode = 1;
    } catch (Exited e) {
      // The tool is done.
    } catch (Throwable e) {
      e.printStackTrace();
      if (run.exitCode == null) run.exitCode = 1;
    }
  }
}
