// Masks XML by treating it like JSON: the root element is the record's value, and elements and attributes are its fields. So in
// `<order id="7"><name>Ada</name></order>`, the text "Ada" is at `value.name`, and "7" at `value.id`. Each field has a `node`
// in the topic's tree of fields, which decides whether its text is replaced by a pseudonym.
// A name can be private too, as in `<phones><Ada_Smith>…`. The tree decides whether a name is a field name, which stays, or
// data, like the key of a map, which is masked. It decides from statistics of a first pass over the records. Both passes run this code,
// so it also counts every name.
import { openBrace, quote } from '../../../formats/json/json-bytes.ts'
import type { FieldNode } from '../survey/field-node.ts'
import { checkDepth } from '../unmaskable.ts'
import { maskText } from './mask-json.ts'

/** A name with an optional namespace prefix of up to ten characters, such as `soap:Body`. */
const xmlName = String.raw`(?:[A-Za-z][\w-]{0,9}:)?[\p{L}_][\p{L}\p{M}\d_.-]*`
const quotedPattern = `(?:"[^<"]*"|'[^<']*')`
/** Matches a start tag, an end tag, a comment, a CDATA section, or the text between them. */
const tokenPattern = new RegExp(
  [
    String.raw`<(?<startName>${xmlName})(?<attributes>(?:\s+${xmlName}\s*=\s*${quotedPattern})*)(?<tagEnd>\s*/?>)`,
    String.raw`</(?<endName>${xmlName})\s*>`,
    '<!--(?<comment>.*?)-->',
    String.raw`<!\[CDATA\[(?<cdata>.*?)\]\]>`,
    '(?<text>[^<]+)',
  ].join('|'),
  'gsuy',
)
const attributePattern = new RegExp(
  String.raw`(?<writtenName>${xmlName})(?<equals>\s*=\s*)(?<quotedValue>${quotedPattern})`,
  'gu',
)
/** The declaration is not masked, so only these values are accepted in it. Any other might be private. */
const declarationValue = String.raw`1\.\d|(?:utf|iso|windows)-[\d-]{1,7}|us-ascii|yes|no`
const declarationAttribute = `(?:version|encoding|standalone)=["'](?:${declarationValue})["']`
/** Matches a byte order mark and a declaration such as `<?xml version="1.0"?>`. Both are optional. */
const declarationPattern = new RegExp(String.raw`^\uFEFF?(?:<\?xml(?:\s+${declarationAttribute})+\s*\?>)?`, 'i')

/** `maskText` also masks JSON within a text, and limits how deeply it is nested. It counts the levels from this one. */
const fieldDepth = 1

const entities: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" }
const entityPattern = /&(?:(?<entityName>lt|gt|amp|quot|apos)|#(?<code>\d{1,6}|x[\da-fA-F]{1,5}));/g

function decodeEntities(text: string): string {
  return text.replace(entityPattern, (_, entityName: string, code: string) => entities[entityName] ?? decodeCharacterCode(code))
}

/** The code is decimal, as in `&#65;`, or hexadecimal, as in `&#x41;`. */
const decodeCharacterCode = (code: string): string =>
  String.fromCodePoint(code.startsWith('x') ? Number.parseInt(code.slice(1), 16) : Number(code))

const hasUnknownEntity = (text: string): boolean => text.replace(entityPattern, '').includes('&')

/** Escapes XML's special characters, and control characters other than tabs and line breaks. */
const escapeXml = (text: string): string =>
  text.replace(/[<>&"']|[^\t\r\n -\uFFFF]/g, character => `&#${character.charCodeAt(0)};`)

/** The groups of `tokenPattern`. A start tag has `startName`, `attributes` and `tagEnd`. Every other token has one group. */
type Token = Partial<Record<'startName' | 'attributes' | 'tagEnd' | 'endName' | 'comment' | 'cdata' | 'text', string>>

/** Returns undefined if the tags do not match, or if the XML has a DOCTYPE, a processing instruction or an unknown entity. */
function readTokens(body: string): Token[] | undefined {
  const tokens: Token[] = []
  const openElements: string[] = []
  let readChars = 0
  for (const match of body.matchAll(tokenPattern)) {
    const token = match.groups as Token
    if (token.startName !== undefined && !isSelfClosing(token)) {
      openElements.push(token.startName)
      checkDepth(openElements.length)
    }
    if (token.endName !== undefined) {
      const expected = openElements.pop()
      if (token.endName !== expected) return undefined
    }
    if (hasUnknownEntity(token.text ?? token.attributes ?? '')) return undefined
    readChars += match[0].length
    tokens.push(token)
  }
  // Matching stops at the first text that is not a token.
  const hasReadEverything = readChars === body.length
  return hasReadEverything && openElements.length === 0 ? tokens : undefined
}

const isSelfClosing = ({ tagEnd }: Token): boolean => tagEnd?.endsWith('/>') === true

/** An element or an attribute. */
interface XmlField {
  readonly node: FieldNode
  /** The name for the output, which is masked if it is data. */
  readonly name: string
  /** The number of its attributes and child elements so far. */
  childCount: number
}

/** Returns the masked XML, or undefined if it cannot be parsed. `node` is the field that the root element stands for. */
export function maskXml(xml: string, node: FieldNode): string | undefined {
  const declaration = declarationPattern.exec(xml)?.[0] ?? ''
  const tokens = readTokens(xml.slice(declaration.length))
  if (tokens === undefined) return undefined
  // The document is the parent of the root element. It has no tag, and therefore no name.
  const documentField: XmlField = { node, name: '', childCount: 0 }
  const parents = [documentField]
  let result = declaration
  for (const token of tokens) {
    const parent = parents.at(-1) as XmlField
    if (token.startName !== undefined) {
      const child = enterField(parent, token.startName, 'element')
      // The root element's name is counted and masked like any other. But it adds no step to a path: `value.id`, not `value.order.id`.
      const isRootElement = parent === documentField
      const element = isRootElement ? { ...documentField, name: child.name } : child
      result += `<${element.name}${maskAttributes(token.attributes ?? '', element)}${token.tagEnd}`
      if (!isSelfClosing(token)) parents.push(element)
    } else if (token.endName !== undefined) {
      result += `</${parent.name}>`
      parents.pop()
    } else result += maskContent(token, parent.node, parents.length)
  }
  return result
}

/** Masks a text, a CDATA section or a comment. `maskText` returns undefined for text that is to stay. */
function maskContent({ text, cdata, comment }: Token, node: FieldNode, depth: number): string {
  if (cdata !== undefined) return `<![CDATA[${maskText(cdata, node, depth) ?? cdata}]]>`
  // The comments in an element are a field of their own, named `#comment`.
  if (comment !== undefined) return `<!--${maskEscapedText(comment, node.member('#comment'))}-->`
  return maskEscapedText(text ?? '', node)
}

function maskAttributes(attributes: string, element: XmlField): string {
  return attributes.replace(attributePattern, (_, writtenName: string, equals: string, quotedValue: string) => {
    const declaresPrefix = /^xmlns:.{1,10}$/.test(writtenName)
    const attribute = declaresPrefix
      ? enterPrefixDeclaration(element, writtenName)
      : enterField(element, writtenName, 'attribute')
    const quoteMark = quotedValue.charAt(0)
    const value = maskEscapedText(quotedValue.slice(1, -1), attribute.node)
    return `${attribute.name}${equals}${quoteMark}${value}${quoteMark}`
  })
}

/** Returns the field for an attribute such as `xmlns:soap`, with its prefix masked if necessary. */
function enterPrefixDeclaration({ node }: XmlField, writtenName: string): XmlField {
  const prefix = writtenName.slice('xmlns:'.length)
  return { node: node.member('xmlns'), name: `xmlns:${maskPrefix(prefix, node)}`, childCount: 0 }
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

/** The statistics identify a JSON type by its first byte. An element counts as an object, and an attribute as a string. */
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

/** Masks text that may have entities such as `&amp;`. The whitespace around it stays. */
function maskEscapedText(text: string, node: FieldNode): string {
  const trimmed = text.trim()
  const masked = maskText(decodeEntities(trimmed), node, fieldDepth)
  return masked === undefined ? text : text.replace(trimmed, () => escapeXml(masked))
}
