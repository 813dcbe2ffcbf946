// Masks the names of XML elements and attributes, and finds their nodes in the topic's tree of fields.
// Most names are field names, which stay. But a name can also be data, as in `<phones><Ada_Smith>…`, and is then masked like the key of a
// map. The tree tells the two apart from statistics of a first pass over the records. Both passes run this code, so it also counts names.
import { openBrace, quote } from '../../formats/json/json-bytes.ts'
import type { FieldNode } from '../survey/field-node.ts'

/** An element or an attribute. */
export interface XmlField {
  readonly node: FieldNode
  /** The name for the output, which is masked if it is data. */
  readonly name: string
  /** The number of its attributes and child elements so far. */
  childCount: number
}

/** Returns the field for a child element. `writtenName` is the name in the original, with its namespace prefix if it has one. */
export const enterXmlElement = (parent: XmlField, writtenName: string): XmlField => enterField(parent, writtenName, 'element')

/** Returns the field for an attribute. */
export function enterXmlAttribute(element: XmlField, writtenName: string): XmlField {
  const declaresPrefix = /^xmlns:.{1,10}$/.test(writtenName)
  if (!declaresPrefix) return enterField(element, writtenName, 'attribute')
  // In `xmlns:soap`, the part after the colon is a namespace prefix, and is masked in the same way as where it is used.
  const prefix = writtenName.slice('xmlns:'.length)
  return { node: element.node.member('xmlns'), name: `xmlns:${maskPrefix(prefix, element.node)}`, childCount: 0 }
}

type FieldKind = 'element' | 'attribute'

/** Returns the field for a child element or an attribute, with the name to write for it. Also counts it in `parent`. */
function enterField(parent: XmlField, writtenName: string, kind: FieldKind): XmlField {
  const colonAt = writtenName.indexOf(':')
  const localName = writtenName.slice(colonAt + 1)
  const { node, isNameData } = findChildNode(parent.node, localName)
  countField(parent, node, kind)
  // A name is "reviewed" if a masking rule or the user has confirmed it as a field name. The first pass collects the other names of each
  // record, to find those that would reveal a masked value, as in `<user>ada</user><ada>…</ada>`.
  if (!node.isReviewed) node.tree.unreviewedNamesInRecord?.add(localName)

  const outputName = isNameData ? maskName(localName, parent.node) : localName
  const outputPrefix = colonAt < 0 ? '' : `${maskPrefix(writtenName.slice(0, colonAt), parent.node)}:`
  return { node, name: outputPrefix + outputName, childCount: 0 }
}

/** A field name has a node of its own. Children whose names are data share one node, like the values of a map. */
function findChildNode(parent: FieldNode, localName: string): { readonly node: FieldNode; readonly isNameData: boolean } {
  // `xmlns` is XML's own syntax, so it is never data.
  const ownNode = localName === 'xmlns' ? parent.member(localName) : parent.memberUnlessMapKey(localName)
  return { node: ownNode ?? parent.mapValue(localName), isNameData: ownNode === undefined }
}

/** The statistics were made for JSON, and identify a type by its first byte. Elements count as objects, and attributes as strings. */
const firstJsonByte: Readonly<Record<FieldKind, number>> = { element: openBrace, attribute: quote }

/** Updates `parent.childCount`, and the statistics that later decide whether the names in the parent are data. */
function countField(parent: XmlField, child: FieldNode, kind: FieldKind): void {
  const { stats } = parent.node
  if (parent.childCount === 0) stats.objects += 1
  parent.childCount += 1
  stats.membersMax = Math.max(stats.membersMax, parent.childCount)
  child.countOccurrence(firstJsonByte[kind])
}

/** Masks a name like the key of a map. A pseudonym that starts with a digit gets an underscore, because an XML name must not. */
function maskName(localName: string, parent: FieldNode): string {
  // `visitValue` returns the pseudonym, or undefined if the text is to stay.
  const pseudonym = parent.mapKey().visitValue(localName, 'text')
  return pseudonym === undefined ? localName : pseudonym.replace(/^\d/, '_$&')
}

/** Namespace prefixes such as `ns1`, `xsi` and `soapenv`, which are never masked. */
const usualPrefix = /^(?:[a-z]{1,2}\d{0,2}|xml|xmlns|xs[id]|tns|env|soap(?:-?env|12)?|ws(?:a|u|se)|c[ab]c)$/i

/** Any other prefix may be data. It must get the same pseudonym throughout the document, so all prefixes are masked as one field. */
function maskPrefix(prefix: string, { tree }: FieldNode): string {
  if (usualPrefix.test(prefix)) return prefix
  // This node exists once per topic. It treats the prefixes as the keys of a map at `value.xmlns`.
  const allPrefixes = tree.root.member('value').member('xmlns').mapKey()
  return allPrefixes.visitValue(prefix, 'text') ?? prefix
}
