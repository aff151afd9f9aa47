import java.util.Map;
import javassist.util.proxy.Proxy;
import javassist.util.proxy.ProxyFactory;
import org.objenesis.Objenesis;
import org.objenesis.ObjenesisStd;

/** Creates objects of Kafka's classes that have only the given methods. Any other method fails with "JVM only". */
class Fake {
  interface Method {
    Object answer(Call call) throws Exception;
  }

  record Call(Object[] arguments) {
    @SuppressWarnings("unchecked")
    <T> T argument(int index) {
      return (T) arguments[index];
    }
  }

  private static final Objenesis WITHOUT_CONSTRUCTOR = new ObjenesisStd();

  static <T> T of(Class<T> type, Map<String, Method> methods) {
    ProxyFactory factory = new ProxyFactory();
    if (type.isInterface()) factory.setInterfaces(new Class<?>[] {type});
    else factory.setSuperclass(type);
    factory.setFilter(method -> method.getDeclaringClass() != Object.class);
    Proxy proxy = (Proxy) WITHOUT_CONSTRUCTOR.newInstance(factory.createClass());
    proxy.setHandler((self, method, proceed, arguments) -> {
      String name = method.getName();
      if (methods.containsKey(name)) return methods.get(name).answer(new Call(arguments));
      if (name.equals("toString")) return type.getSimpleName();
      // Scala compiles the default value of a parameter to a method.
      if (name.contains("$default$") && proceed != null) return proceed.invoke(self, arguments);
      throw new UnsupportedOperationException("JVM only: " + type.getSimpleName() + "." + name);
    });
    return type.cast(proxy);
  }
}
