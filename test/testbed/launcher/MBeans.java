import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Prints the name and the value of gauges. The arguments are an address and patterns of MBeans. */
public class MBeans {
    public static void main(String[] args) throws Exception {
        JMXServiceURL url = new JMXServiceURL("service:jmx:rmi:///jndi/rmi://" + args[0] + "/jmxrmi");
        try (JMXConnector connector = JMXConnectorFactory.connect(url)) {
            MBeanServerConnection server = connector.getMBeanServerConnection();
            for (int i = 1; i < args.length; i++) {
                for (ObjectName name : server.queryNames(new ObjectName(args[i]), null)) {
                    System.out.println(name.getKeyProperty("name") + " " + server.getAttribute(name, "Value"));
                }
            }
        }
    }
}
