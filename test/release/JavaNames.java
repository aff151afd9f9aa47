import com.sun.source.util.JavacTask;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import javax.tools.ToolProvider;

/**
 * Prints the public names of the Java packages as one fact per line. The arguments are a class path and the source files.
 * The compiler resolves only the declarations. Unlike javap, it lists inherited members, so a method may move to a base class.
 */
public record JavaNames(Elements elements, Types types) {
    public static void main(String[] args) {
        var compiler = ToolProvider.getSystemJavaCompiler();
        var files = compiler.getStandardFileManager(null, null, null);
        var sources = files.getJavaFileObjectsFromStrings(List.of(args).subList(1, args.length));
        var options = List.of("-proc:none", "-encoding", "UTF-8", "-cp", args[0]);
        var task = (JavacTask) compiler.getTask(null, files, null, options, null, sources);
        var names = new JavaNames(task.getElements(), task.getTypes());
        for (String name : List.of("dev.ottla", "dev.ottla.junit", "dev.ottla.spring")) {
            for (Element type : names.elements.getPackageElement(name).getEnclosedElements()) {
                if (isVisible(type)) names.printType(type.toString(), (TypeElement) type);
            }
        }
    }

    private static boolean isVisible(Element element) {
        Set<Modifier> modifiers = element.getModifiers();
        return modifiers.contains(Modifier.PUBLIC) || modifiers.contains(Modifier.PROTECTED);
    }

    private static void print(String line) {
        System.out.println(line.replaceAll("\\b(dev\\.ottla|java\\.lang|java\\.util)\\.", ""));
    }

    private void printType(String name, TypeElement type) {
        print(name + " is " + type.getKind());
        // A pattern names every component, so a record cannot gain one.
        if (type.getKind() == ElementKind.RECORD) {
            print(name + " has " + type.getRecordComponents().stream().map(Element::getSimpleName).toList());
        }
        printSupertypes(name, type.asType());
        for (Element member : elements.getAllMembers(type)) {
            if (!isVisible(member) || !member.getEnclosingElement().toString().startsWith("dev.ottla.")) continue;
            String place = name + "." + member.getSimpleName();
            if (member instanceof TypeElement nested) {
                if (nested.getEnclosingElement().equals(type)) printType(place, nested);
            } else if (!Set.of("equals", "hashCode", "toString").contains(member.getSimpleName().toString())) {
                print(place + signature(type, member));
            }
        }
    }

    private String signature(TypeElement owner, Element member) {
        String text = " " + types.asMemberOf((DeclaredType) owner.asType(), member);
        if (member.getModifiers().contains(Modifier.STATIC)) text += " static";
        if (member.getModifiers().contains(Modifier.PROTECTED)) text += " protected";
        if (member instanceof ExecutableElement method) {
            if (method.isVarArgs()) text = text.replace("[])", "...)");
            if (!method.getThrownTypes().isEmpty()) text += " throws " + method.getThrownTypes();
            if (method.getDefaultValue() != null) text += " has a default";
        }
        return text;
    }

    private void printSupertypes(String name, TypeMirror type) {
        for (TypeMirror parent : types.directSupertypes(type)) {
            if (parent.toString().matches("java\\.lang\\.(Object|Record|Enum<.*)")) continue;
            if (isVisible(types.asElement(parent))) print(name + " extends " + parent);
            printSupertypes(name, parent);
        }
    }
}
