import { openBrace, quote } from '../../../formats/json/json-bytes.ts'
import type { FieldNode } from '../survey/field-node.ts'
import { checkDepth } from '../unmaskable.ts'
import { maskText } from './mask-json.ts'

const name = String.raw`(?:[A-Za-z][\w-]{0,9}:)?[\p{L}_][\p{L}\p{M}\d_.-]*`
const quoted = `(?:"[^<"]*"|'[^<']*')`
const tokenPattern = new RegExp(
  [
    String.raw`<(?<open>${name})(?<attributes>(?:\s+${name}\s*=\s*${quoted})*)(?<end>\s*/?>)`,
    String.raw`</(?<close>${name})\s*>`,
    '<!--(?<comment>.*?)-->',
    String.raw`<!\[CDATA\[(?<cdata>.*?)\]\]>`,
    '(?<text>[^<]+)',
  ].join('|'),
  'gsuy',
)
const attributePattern = new RegExp(String.raw`(?<writtenName>${name})(?<equals>\s*=\s*)(?<quotedValue>${quoted})`, 'gu')
/** A byte order mark and `<?xml … ?>`, which stay. Only known values are accepted, so that nothing private can stay with them. */
const declarationPattern =
  /^\uFEFF?(?:<\?xml(?:\s+(?:version|encoding|standalone)=["'](?:1\.\d|(?:utf|iso|windows)-[\d-]{1,7}|us-ascii|yes|no)["'])+\s*\?>)?/i

const entities: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" }
const entityPattern = /&(?:(?<entityName>lt|gt|amp|quot|apos)|#(?<code>\d{1,6}|x[\da-fA-F]{1,5}));/g

function decodeEntities(text: string): string {
  // With a zero in front, `Number` reads both `65` and `x41`.
  return text.replace(
    entityPattern,
    (_, entityName: string, code: string) => entities[entityName] ?? String.fromCodePoint(Number(`0${code}`)),
  )
}

const hasUnknownEntity = (text: string): boolean => text.replace(entityPattern, '').includes('&')

const escapeXml = (text: string): string =>
  text.replace(/[<>&"']|[^\t\r\n -\uFFFF]/g, character => `&#${character.charCodeAt(0)};`)

/** The groups of `tokenPattern`. */
type Token = Partial<Record<'open' | 'attributes' | 'end' | 'close' | 'comment' | 'cdata' | 'text', string>>

/** Returns undefined unless the tags match. A DOCTYPE, a processing instruction or an unknown entity is not understood either. */
function readTokens(body: string): Token[] | undefined {
  const tokens: Token[] = []
  const openElements: string[] = []
  let readChars = 0
  for (const match of body.matchAll(tokenPattern)) {
    const token = match.groups as Token
    if (token.open !== undefined && !isSelfClosing(token)) {
      openElements.push(token.open)
      checkDepth(openElements.length)
    }
    if (token.close !== undefined) {
      const expected = openElements.pop()
      if (token.close !== expected) return undefined
    }
    if (hasUnknownEntity(token.text ?? token.attributes ?? '')) return undefined
    readChars += match[0].length
    tokens.push(token)
  }
  return readChars === body.length && openElements.length === 0 ? tokens : undefined
}

const isSelfClosing = ({ end }: Token): boolean => end?.endsWith('/>') === true

/** An element or an attribute. */
interface XmlField {
  readonly node: FieldNode
  /** As it is written to the result. */
  readonly name: string
  /** The number of its attributes and child elements so far. */
  members: number
}

/** The root element is `node` itself, and its elements and attributes are fields. Returns undefined for XML that it cannot read. */
export function maskXml(xml: string, node: FieldNode): string | undefined {
  const declaration = declarationPattern.exec(xml)?.[0] ?? ''
  const tokens = readTokens(xml.slice(declaration.length))
  if (tokens === undefined) return undefined
  const root: XmlField = { node, name: '', members: 0 }
  const parents = [root]
  let result = declaration
  for (const token of tokens) {
    const parent = parents.at(-1) as XmlField
    if (token.open !== undefined) {
      const child = visitName(parent, token.open, openBrace)
      const element = parent === root ? { ...root, name: child.name } : child
      result += `<${element.name}${maskAttributes(token.attributes ?? '', element)}${token.end}`
      if (!isSelfClosing(token)) parents.push(element)
    } else if (token.close !== undefined) {
      result += `</${parent.name}>`
      parents.pop()
    } else result += maskContent(token, parent.node, parents.length)
  }
  return result
}

function maskContent({ text, cdata, comment }: Token, node: FieldNode, depth: number): string {
  if (cdata !== undefined) return `<![CDATA[${maskText(cdata, node, depth) ?? cdata}]]>`
  if (comment !== undefined) return `<!--${maskEscaped(comment, node.member('#comment'))}-->`
  return maskEscaped(text ?? '', node)
}

function maskAttributes(attributes: string, element: XmlField): string {
  return attributes.replace(attributePattern, (_, writtenName: string, equals: string, quotedValue: string) => {
    const declaresPrefix = /^xmlns:.{1,10}$/.test(writtenName)
    const attribute = declaresPrefix ? visitPrefixDeclaration(element, writtenName) : visitName(element, writtenName, quote)
    const quoteMark = quotedValue.charAt(0)
    const value = maskEscaped(quotedValue.slice(1, -1), attribute.node)
    return `${attribute.name}${equals}${quoteMark}${value}${quoteMark}`
  })
}

function visitPrefixDeclaration({ node }: XmlField, writtenName: string): XmlField {
  const prefix = writtenName.slice('xmlns:'.length)
  return { node: node.member('xmlns'), name: `xmlns:${maskPrefix(prefix, node)}`, members: 0 }
}

/**
 * Names may be data, so they are counted, reviewed and replaced like those in JSON. `jsonType` is the first byte that the value would
 * have in JSON: an element counts as an object, and an attribute as a string.
 */
function visitName(parent: XmlField, writtenName: string, jsonType: number): XmlField {
  const { node } = parent
  const colonAt = writtenName.indexOf(':')
  const localName = writtenName.slice(colonAt + 1)
  const member = localName === 'xmlns' ? node.member(localName) : node.jsonMember(localName)
  const field = member ?? node.entry(localName)

  if (parent.members === 0) node.stats.objects += 1
  parent.members += 1
  node.stats.membersMax = Math.max(node.stats.membersMax, parent.members)
  field.countOccurrence(jsonType)
  if (!field.isReviewed) node.tree.recordNames?.add(localName)

  const maskedName = member === undefined ? maskName(localName, node) : localName
  const maskedPrefix = colonAt < 0 ? '' : `${maskPrefix(writtenName.slice(0, colonAt), node)}:`
  return { node: field, name: maskedPrefix + maskedName, members: 0 }
}

/** A name in XML must not start with a digit. */
const maskName = (localName: string, parent: FieldNode): string =>
  parent.entryKey().visitValue(localName, 'text')?.replace(/^\d/, '_$&') ?? localName

const usualPrefix = /^(?:[a-z]{1,2}\d{0,2}|xml|xmlns|xs[id]|tns|env|soap(?:-?env|12)?|ws(?:a|u|se)|c[ab]c)$/i

/** A prefix may be data too. A parser needs only the same one in the whole document, so all share one field. */
function maskPrefix(prefix: string, { tree }: FieldNode): string {
  if (usualPrefix.test(prefix)) return prefix
  const allPrefixes = tree.root.member('value').member('xmlns').entryKey()
  return allPrefixes.visitValue(prefix, 'text') ?? prefix
}

/** The whitespace around a text stays. */
function maskEscaped(text: string, node: FieldNode): string {
  const trimmed = text.trim()
  const masked = maskText(decodeEntities(trimmed), node, 1)
  return masked === undefined ? text : text.replace(trimmed, () => escapeXml(masked))
}
