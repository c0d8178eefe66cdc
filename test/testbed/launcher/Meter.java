import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestAndSize;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Runs a broker, and adds up its CPU time per listener and request type. Kafka's own metrics have only wall-clock
 * times, and mix all clients. A connection to the port in the meter.port property returns the sums.
 */
public class Meter {
    record Key(String listener, String type) {}

    record Load(long requests, long nanos) {
        Load plus(Load other) {
            return new Load(requests + other.requests, nanos + other.nanos);
        }
    }

    static final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    static final Map<Key, Load> sums = new ConcurrentHashMap<>();
    /** The request that the current thread is handling. */
    static final ThreadLocal<Key> current = new ThreadLocal<>();

    public static void main(String[] args) throws Exception {
        ServerSocket server = new ServerSocket(Integer.getInteger("meter.port"), 1, InetAddress.getLoopbackAddress());
        Thread meter = new Thread(() -> serve(server), "meter");
        meter.setDaemon(true);
        meter.start();
        kafka.Kafka.main(args);
    }

    static void serve(ServerSocket server) {
        while (true) {
            try (Socket client = server.accept()) {
                PrintStream out = new PrintStream(client.getOutputStream());
                try {
                    read().forEach((key, load) -> out.printf("\"%s\" \"%s\" %d %d%n", key.listener, key.type, load.requests, load.nanos));
                } catch (ReflectiveOperationException e) {
                    out.println(e);
                }
            } catch (IOException e) {
                e.printStackTrace();
            }
        }
    }

    /** Returns the sums, and starts to meter the request handlers that are not metered yet. */
    static Map<Key, Load> read() throws ReflectiveOperationException {
        Map<Key, Load> loads = new HashMap<>(sums);
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().contains("request-handler")) {
                meterHandler(task(thread));
            }
            if (thread.getName().contains("network-thread")) {
                ListenerName listener = (ListenerName) get(task(thread), "listenerName");
                loads.merge(new Key(listener.value(), "network threads"), new Load(0, threads.getThreadCpuTime(thread.getId())), Load::plus);
            }
        }
        return loads;
    }

    static void meterHandler(Object handler) throws ReflectiveOperationException {
        Object apis = get(handler, "apis");
        // This leaves out controllers, and handlers that already have a proxy.
        if (!(apis instanceof kafka.server.KafkaApis)) {
            return;
        }
        Field field = field(handler, "apis");
        field.set(handler, proxy(field.getType(), (self, method, args) -> {
            if (!method.getName().equals("handle")) {
                return call(apis, method, args);
            }
            Key key = key(args[0]);
            current.set(key);
            try {
                return charge(key, 1, apis, method, args);
            } finally {
                current.remove();
            }
        }));
        Object coordinator = get(apis, "groupCoordinator");
        if (coordinator.getClass().getSimpleName().equals("GroupCoordinatorService")) {
            meterCoordinator(get(coordinator, "runtime"));
        }
    }

    /** In KRaft mode, a handler passes group requests on as events, which the coordinator runs on its own threads. */
    static void meterCoordinator(Object runtime) throws ReflectiveOperationException {
        Field field = field(runtime, "processor");
        Object processor = field.get(runtime);
        if (Proxy.isProxyClass(processor.getClass())) {
            return;
        }
        field.set(runtime, proxy(field.getType(), (self, method, args) -> {
            Key key = current.get();
            if (key != null && method.getName().startsWith("enqueue")) {
                Object event = args[0];
                args[0] = proxy(method.getParameterTypes()[0], (e, eventMethod, eventArgs) -> charge(key, 0, event, eventMethod, eventArgs));
            }
            return call(processor, method, args);
        }));
    }

    static Key key(Object request) throws ReflectiveOperationException {
        RequestContext context = (RequestContext) get(request, "context");
        String type = context.header.apiKey().name;
        if (((RequestAndSize) get(request, "bodyAndSize")).request instanceof ListOffsetsRequest listOffsets) {
            type += ", " + offsetType(listOffsets);
        }
        return new Key(context.listenerName.value(), type);
    }

    /** Tells the uses of ListOffsets apart by the first partition, because their costs differ widely. */
    static String offsetType(ListOffsetsRequest request) {
        long timestamp = request.topics().stream().flatMap(t -> t.partitions().stream()).mapToLong(p -> p.timestamp()).findFirst().orElse(-1);
        if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
            return "start";
        }
        return timestamp == ListOffsetsRequest.LATEST_TIMESTAMP ? "end" : "by timestamp";
    }

    /** Calls a method, and adds its CPU time and a number of requests to the sums. */
    static Object charge(Key key, int requests, Object target, Method method, Object[] args) throws Throwable {
        long before = threads.getCurrentThreadCpuTime();
        try {
            return call(target, method, args);
        } finally {
            sums.merge(key, new Load(requests, threads.getCurrentThreadCpuTime() - before), Load::plus);
        }
    }

    static Object call(Object target, Method method, Object[] args) throws Throwable {
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }

    static Object task(Thread thread) throws ReflectiveOperationException {
        return Runtime.version().feature() < 19 ? get(thread, "target") : get(get(thread, "holder"), "task");
    }

    static Object get(Object owner, String name) throws ReflectiveOperationException {
        return field(owner, name).get(owner);
    }

    /** Finds a private field, also in a superclass. Scala may put the name of the class before that of the field. */
    static Field field(Object owner, String name) throws NoSuchFieldException {
        for (Class<?> c = owner.getClass(); c != null; c = c.getSuperclass()) {
            for (Field field : c.getDeclaredFields()) {
                if (field.getName().equals(name) || field.getName().endsWith("$$" + name)) {
                    field.setAccessible(true);
                    return field;
                }
            }
        }
        throw new NoSuchFieldException(owner.getClass().getName() + "." + name);
    }
}
