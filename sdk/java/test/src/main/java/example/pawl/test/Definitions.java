package example.pawl.test;

import java.io.StringReader;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Changes the namespace of a definition, and keeps the rest of its text. */
final class Definitions {
  private Definitions() {}

  static String move(String source, String namespace) {
    String text = source.startsWith("\uFEFF") ? source.substring(1) : source;
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    options.setNestingDepthLimit(1000);
    Node root;
    // SnakeYAML rejects JSON that is indented with tabs.
    try {
      root = new Yaml(options).compose(new StringReader(text.replace('\t', ' ')));
    } catch (YAMLException e) {
      return text; /* The cluster reports the error. */
    }
    if (!(member(member(root, "document"), "namespace") instanceof ScalarNode own)) {
      return text;
    }
    Set<ScalarNode> found =
        new TreeSet<>(Comparator.comparing(node -> -node.getEndMark().getIndex()));
    found.add(own);
    findChildren(root, own.getValue(), new HashSet<>(), found);
    StringBuilder moved = new StringBuilder(text);
    for (ScalarNode node : found) {
      int end = text.offsetByCodePoints(0, node.getEndMark().getIndex());
      int start = text.lastIndexOf(own.getValue(), end - own.getValue().length());
      moved.replace(start, start + own.getValue().length(), namespace);
    }
    return moved.toString();
  }

  private static void findChildren(
      Node node, String namespace, Set<Node> seen, Set<ScalarNode> found) {
    if (!seen.add(node)) {
      return;
    }
    if (member(member(member(node, "run"), "workflow"), "namespace") instanceof ScalarNode name
        && name.getValue().equals(namespace)) {
      found.add(name);
    }
    if (node instanceof MappingNode mapping) {
      mapping.getValue().forEach(pair -> findChildren(pair.getValueNode(), namespace, seen, found));
    } else if (node instanceof SequenceNode sequence) {
      sequence.getValue().forEach(item -> findChildren(item, namespace, seen, found));
    }
  }

  private static @Nullable Node member(@Nullable Node node, String name) {
    if (node instanceof MappingNode mapping) {
      for (NodeTuple pair : mapping.getValue()) {
        if (pair.getKeyNode() instanceof ScalarNode key && key.getValue().equals(name)) {
          return pair.getValueNode();
        }
      }
    }
    return null;
  }
}
