import { openBrace, quote } from '../../../formats/json/json-bytes.ts'
import { checkDepth, type FieldNode } from '../survey/field-node.ts'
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
const attributePattern = new RegExp(String.raw`(${name})(\s*=\s*)(${quoted})`, 'gu')
const declarationPattern =
  /^\uFEFF?(?:<\?xml(?:\s+(?:version|encoding|standalone)=["'](?:1\.\d|(?:utf|iso|windows)-[\d-]{1,7}|us-ascii|yes|no)["'])+\s*\?>)?/i

const entities: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" }
const entityPattern = /&(?:(lt|gt|amp|quot|apos)|#(\d{1,6}|x[\da-fA-F]{1,5}));/g
const decodeEntities = (text: string): string =>
  text.replace(entityPattern, (_, known: string, code: string) => entities[known] ?? String.fromCodePoint(Number(`0${code}`)))
const escapeXml = (text: string): string =>
  text.replace(/[<>&"']|[^\t\r\n -\uFFFF]/g, character => `&#${character.charCodeAt(0)};`)

type Token = Partial<Record<string, string>>

/** Returns undefined unless the tags match. A DOCTYPE, a processing instruction or an unknown entity is not understood either. */
function readTokens(body: string): Token[] | undefined {
  const tokens: Token[] = []
  const open: string[] = []
  let length = 0
  for (const { 0: all, groups: token = {} } of body.matchAll(tokenPattern)) {
    if (token['open'] !== undefined && !all.endsWith('/>')) checkDepth(open.push(token['open']))
    if (token['close'] !== undefined && open.pop() !== token['close']) return undefined
    if ((token['text'] ?? token['attributes'])?.replace(entityPattern, '').includes('&')) return undefined
    length += all.length
    tokens.push(token)
  }
  return length === body.length && open.length === 0 ? tokens : undefined
}

interface Element {
  readonly node: FieldNode
  /** As it is written to the result. */
  readonly name: string
  members: number
}

/** The root element is `node` itself, and its elements and attributes are fields. Returns undefined for XML that it cannot read. */
export function maskXml(xml: string, node: FieldNode): string | undefined {
  let result = declarationPattern.exec(xml)?.[0] ?? ''
  const tokens = readTokens(xml.slice(result.length))
  if (tokens === undefined) return undefined
  const root: Element = { node, name: '', members: 0 }
  const parents = [root]
  for (const { open, attributes = '', end = '', comment, cdata, text } of tokens) {
    const parent = parents.at(-1) as Element
    if (text !== undefined) result += maskEscaped(text, parent.node)
    else if (cdata !== undefined) result += `<![CDATA[${maskText(cdata, parent.node, parents.length) ?? cdata}]]>`
    else if (comment !== undefined) result += `<!--${maskEscaped(comment, parent.node.member('#comment'))}-->`
    else if (open === undefined) result += `</${parents.pop()?.name}>`
    else {
      const named = findField(parent, open, openBrace)
      const element = parent === root ? { ...root, name: named.name } : named
      result += `<${element.name}${maskAttributes(attributes, element)}${end}`
      if (!end.endsWith('/>')) parents.push(element)
    }
  }
  return result
}

const maskAttributes = (attributes: string, element: Element): string =>
  attributes.replace(attributePattern, (_, written: string, equals: string, value: string) => {
    const field = /^xmlns:.{1,10}$/.test(written)
      ? { node: element.node.member('xmlns'), name: `xmlns:${maskPrefix(written.slice('xmlns:'.length), element.node)}` }
      : findField(element, written, quote)
    return `${field.name}${equals}${value[0]}${maskEscaped(value.slice(1, -1), field.node)}${value[0]}`
  })

/** Names may be data, so they are counted, reviewed and replaced like those in JSON. */
function findField(parent: Element, written: string, type: number): Element {
  const { node } = parent
  const prefix = written.slice(0, written.indexOf(':') + 1)
  const local = written.slice(prefix.length)
  const member = local === 'xmlns' ? node.member(local) : node.jsonMember(local)
  const field = member ?? node.entry(local)
  if (parent.members === 0) node.stats.objects += 1
  node.stats.membersMax = Math.max(node.stats.membersMax, ++parent.members)
  field.countOccurrence(type)
  if (!field.isReviewed) node.tree.recordNames?.add(local)
  const replaced = member === undefined ? node.entryKey().leaf(local, 'text')?.replace(/^\d/, '_$&') : undefined
  return { node: field, name: (prefix && `${maskPrefix(prefix.slice(0, -1), node)}:`) + (replaced ?? local), members: 0 }
}

const usualPrefix = /^(?:[a-z]{1,2}\d{0,2}|xml|xmlns|xs[id]|tns|env|soap(?:-?env|12)?|ws(?:a|u|se)|c[ab]c)$/i

/** A prefix may be data too. A parser needs only the same one in the whole document, so all share one field. */
const maskPrefix = (prefix: string, { tree }: FieldNode): string =>
  usualPrefix.test(prefix) ? prefix : (tree.root.member('value').member('xmlns').entryKey().leaf(prefix, 'text') ?? prefix)

/** The whitespace around a text stays. */
function maskEscaped(text: string, node: FieldNode): string {
  const trimmed = text.trim()
  const masked = maskText(decodeEntities(trimmed), node, 1)
  return masked === undefined ? text : text.replace(trimmed, () => escapeXml(masked))
}
