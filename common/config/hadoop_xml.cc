#include "common/config/hadoop_xml.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <pugixml.hpp>

#include "common/base/text.h"

namespace tusk {

namespace {

ptrdiff_t LineOf(std::string_view xml, ptrdiff_t offset) {
  const size_t end = std::min(static_cast<size_t>(std::max<ptrdiff_t>(offset, 0)), xml.size());
  return 1 + std::count(xml.begin(), xml.begin() + static_cast<ptrdiff_t>(end), '\n');
}

Status BadXml(std::string_view xml, const std::string& source, ptrdiff_t offset,
              const std::string& what) {
  return InvalidArgumentError(source + ": line " + std::to_string(LineOf(xml, offset)) + ": " +
                              what);
}

std::string Escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '\t':
        out += "&#9;";
        break;
      case '\n':
        out += "&#10;";
        break;
      case '\r':
        out += "&#13;";
        break;
      default:
        out.push_back(c);
    }
  }
  return out;
}

// All text inside an element, CDATA included.
std::string TextOf(const pugi::xml_node& node) {
  std::string text;
  for (const pugi::xml_node& child : node.children()) {
    if (child.type() == pugi::node_pcdata || child.type() == pugi::node_cdata) {
      text += child.value();
    }
  }
  return text;
}

// "include" of "xi:include": the prefix is the file's own choice.
std::string_view LocalName(const pugi::xml_node& node) {
  const std::string_view name = node.name();
  return name.substr(name.find(':') + 1);
}

bool HasElements(const pugi::xml_node& node) {
  const auto is_element = [](const auto& child) { return child.type() == pugi::node_element; };
  return !node.find_child(is_element).empty();
}

std::string FolderOf(const std::string& file) {
  const size_t slash = file.rfind('/');
  return slash == std::string::npos ? "" : file.substr(0, slash + 1);
}

// One file, and those that it includes.
// The keys that a misplaced element, or a text of lines KEY=VALUE, was meant to set.
std::vector<std::string> KeysIn(const pugi::xml_node& node) {
  if (ToLower(LocalName(node)) == "name") return {std::string(Trim(TextOf(node)))};
  std::vector<std::string> keys;
  for (const std::string_view line : Split(node.value(), '\n')) {
    const size_t equals = line.find('=');
    if (equals != std::string_view::npos) keys.emplace_back(Trim(line.substr(0, equals)));
  }
  for (const pugi::xml_node& child : node.children()) {
    if (child.type() != pugi::node_element) continue;
    const std::vector<std::string> below = KeysIn(child);
    keys.insert(keys.end(), below.begin(), below.end());
  }
  return keys;
}

class Reader {
 public:
  Reader(const std::string& source, std::vector<std::string>* warnings)
      : folder_(FolderOf(source)), warnings_(warnings) {}

  Status Read(std::string_view xml, const std::string& source) {
    pugi::xml_document document;
    // A value may be nothing but blanks (a tab as separator): keep those.
    const auto result = document.load_buffer(xml.data(), xml.size(),
                                             pugi::parse_default | pugi::parse_ws_pcdata_single);
    if (!result) return BadXml(xml, source, result.offset, result.description());
    const pugi::xml_node root = document.child("configuration");
    if (!root) return BadXml(xml, source, 0, "the root element is not <configuration>");
    for (const pugi::xml_node& node : document.children()) {
      if (node == root || node.type() != pugi::node_element) continue;
      Warn(node, xml, source, "is outside the first <configuration>");
    }
    return ReadChildren(root, xml, source);
  }

  std::vector<XmlProperty> TakeProperties() { return std::move(properties_); }

 private:
  static constexpr int kMaxDepth = 20;  // of files that include one another

  // The warning names the keys that are lost, so that CheckProtections can tell which matter.
  void Warn(const pugi::xml_node& node, std::string_view xml, const std::string& source,
            const std::string& why) const {
    if (warnings_ == nullptr) return;
    const bool is_element = node.type() == pugi::node_element;
    const std::string subject = is_element ? "<" + std::string(node.name()) + ">" : "text";
    std::string what = subject + " " + why + ", and has no effect";
    if (const auto keys = KeysIn(node); !keys.empty()) what += " on " + JoinWith(keys, ", ");
    warnings_->push_back(BadXml(xml, source, node.offset_debug(), what).message());
  }

  Status ReadChildren(const pugi::xml_node& parent, std::string_view xml,
                      const std::string& source) {
    for (const pugi::xml_node& node : parent.children()) {
      const bool is_assignment = std::string_view(node.value()).find('=') != std::string_view::npos;
      if (is_assignment) Warn(node, xml, source, "stands where a <property> belongs");
      if (node.type() != pugi::node_element) continue;
      const std::string_view name = LocalName(node);
      if (name == "property") {
        RETURN_IF_ERROR(ReadProperty(node, xml, source));
      } else if (name == "include") {
        RETURN_IF_ERROR(ReadInclude(node, xml, source));
      } else if (name == "configuration") {
        RETURN_IF_ERROR(ReadChildren(node, xml, source));
      } else if (name == "name" || HasElements(node)) {
        Warn(node, xml, source, "stands where a <property> belongs");
      }
    }
    return Status::Ok();
  }

  void WarnOfStrayParts(const pugi::xml_node& node, const XmlProperty& property,
                        std::string_view xml, const std::string& source) const {
    constexpr std::string_view kKnown[] = {"name", "final", "description", "source", "tag"};
    for (const pugi::xml_node& child : node.children()) {
      const std::string_view name = LocalName(child);
      if (name == "property" || (name == "name" && child != node.child("name"))) {
        Warn(child, xml, source, "is inside the <property> of " + property.name);
      } else if (!property.has_value && std::ranges::count(kKnown, name) == 0) {
        Warn(child, xml, source, "stands where the <value> of " + property.name + " belongs");
      }
    }
  }

  Status ReadProperty(const pugi::xml_node& node, std::string_view xml, const std::string& source) {
    XmlProperty property;
    property.name = Trim(TextOf(node.child("name")));
    if (property.name.empty()) property.name = Trim(node.attribute("name").value());
    if (property.name.empty()) {
      return BadXml(xml, source, node.offset_debug(), "a <property> has no <name>");
    }
    const pugi::xml_node value = node.child("value");
    property.has_value = value || node.attribute("value");
    property.value = value ? TextOf(value) : node.attribute("value").value();
    property.is_final = Trim(TextOf(node.child("final"))) == "true" ||
                        std::string_view(node.attribute("final").value()) == "true";
    property.description = TextOf(node.child("description"));
    WarnOfStrayParts(node, property, xml, source);
    properties_.push_back(std::move(property));
    return Status::Ok();
  }

  Status ReadInclude(const pugi::xml_node& node, std::string_view xml, const std::string& source) {
    const std::string href = node.attribute("href").value();
    if (href.empty()) return Status::Ok();
    if (depth_ == kMaxDepth) {
      return BadXml(xml, source, node.offset_debug(), "files include one another in a circle");
    }
    std::string path;
    std::ifstream in = Open(href, source, &path);
    if (in.is_open()) {
      std::ostringstream text;
      text << in.rdbuf();
      ++depth_;
      const Status read = Read(text.str(), path);
      --depth_;
      return read;
    }
    for (const pugi::xml_node& child : node.children()) {
      if (LocalName(child) == "fallback") return ReadChildren(child, xml, source);
    }
    return NotFoundError(source + ": line " + std::to_string(LineOf(xml, node.offset_debug())) +
                         ": cannot read the included file " + href + ", and there is no fallback");
  }

  std::ifstream Open(std::string href, const std::string& source, std::string* path) const {
    if (href.starts_with("file:")) href = "/" + href.substr(href.find_first_not_of('/', 5));
    for (const std::string& folder : {folder_, FolderOf(source)}) {
      *path = href.starts_with('/') ? href : folder + href;
      std::error_code ignored;
      if (!std::filesystem::is_regular_file(*path, ignored)) continue;
      if (std::ifstream in(*path, std::ios::binary); in) return in;
    }
    return {};
  }

  const std::string folder_;  // of the outermost file
  std::vector<std::string>* const warnings_;
  int depth_ = 0;
  std::vector<XmlProperty> properties_;
};

}  // namespace

StatusOr<std::vector<XmlProperty>> ParseHadoopXml(std::string_view xml, const std::string& source,
                                                  std::vector<std::string>* warnings) {
  Reader reader(source, warnings);
  RETURN_IF_ERROR(reader.Read(xml, source));
  return reader.TakeProperties();
}

std::string FormatHadoopXml(const std::vector<XmlProperty>& properties, std::string_view header) {
  std::string out = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
  if (!header.empty()) out += "<!-- " + std::string(header) + " -->\n";
  out += "<configuration>\n";
  for (const XmlProperty& property : properties) {
    out += "  <property>\n    <name>" + Escaped(property.name) + "</name>\n";
    out += "    <value>" + Escaped(property.value) + "</value>\n";
    if (property.is_final) out += "    <final>true</final>\n";
    if (!property.description.empty()) {
      out += "    <description>" + Escaped(property.description) + "</description>\n";
    }
    out += "  </property>\n";
  }
  return out + "</configuration>\n";
}

}  // namespace tusk
