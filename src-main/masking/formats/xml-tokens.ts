// The syntax of XML, as far as masking needs it. `<a id="7">Ada</a>` has three tokens: the start tag with its attributes, the text, and the
// end tag. Anything unusual is rejected, because text that is not understood might be private.
import { checkDepth } from '../unmaskable.ts'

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
/** Matches one attribute in the `attributes` of a start tag, such as `id="7"`. */
export const xmlAttributePattern = new RegExp(
  String.raw`(?<writtenName>${xmlName})(?<equals>\s*=\s*)(?<quotedValue>${quotedPattern})`,
  'gu',
)

/** A declaration is copied without masking, so only these values are accepted in it. Any other might be private. */
const declarationValue = String.raw`1\.\d|(?:utf|iso|windows)-[\d-]{1,7}|us-ascii|yes|no`
const declarationAttribute = `(?:version|encoding|standalone)=["'](?:${declarationValue})["']`
/** Matches a byte order mark and a declaration such as `<?xml version="1.0"?>`. Both are optional. */
const declarationPattern = new RegExp(String.raw`^\uFEFF?(?:<\?xml(?:\s+${declarationAttribute})+\s*\?>)?`, 'i')

/** Returns the byte order mark and the declaration with which the XML starts, or '' if it has neither. */
export const findXmlDeclaration = (xml: string): string => declarationPattern.exec(xml)?.[0] ?? ''

const entities: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" }
const entityPattern = /&(?:(?<entityName>lt|gt|amp|quot|apos)|#(?<code>\d{1,6}|x[\da-fA-F]{1,5}));/g

export function decodeXmlEntities(text: string): string {
  return text.replace(entityPattern, (_, entityName: string, code: string) => entities[entityName] ?? decodeCharacterCode(code))
}

/** The code is decimal, as in `&#65;`, or hexadecimal, as in `&#x41;`. */
const decodeCharacterCode = (code: string): string =>
  String.fromCodePoint(code.startsWith('x') ? Number.parseInt(code.slice(1), 16) : Number(code))

const hasUnknownEntity = (text: string): boolean => text.replace(entityPattern, '').includes('&')

/** Escapes XML's special characters, and control characters other than tabs and line breaks. */
export const escapeXmlText = (text: string): string =>
  text.replace(/[<>&"']|[^\t\r\n -\uFFFF]/g, character => `&#${character.charCodeAt(0)};`)

/** The groups of `tokenPattern`. A start tag has `startName`, `attributes` and `tagEnd`. Every other token has one group. */
export type XmlToken = Partial<Record<'startName' | 'attributes' | 'tagEnd' | 'endName' | 'comment' | 'cdata' | 'text', string>>

/**
 * Splits the XML after the declaration into tokens. Returns undefined if the tags do not match, or if the XML has a DOCTYPE, a processing
 * instruction or an unknown entity. Throws Unmaskable if it is nested too deeply.
 */
export function readXmlTokens(body: string): XmlToken[] | undefined {
  const tokens: XmlToken[] = []
  const openElements: string[] = []
  let readChars = 0
  for (const match of body.matchAll(tokenPattern)) {
    const token = match.groups as XmlToken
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

export const isSelfClosing = ({ tagEnd }: XmlToken): boolean => tagEnd?.endsWith('/>') === true
