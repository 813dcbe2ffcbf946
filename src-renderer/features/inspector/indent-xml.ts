const plainText = /[^<]+/
const comment = /<!--.*?-->/
const cdata = /<!\[CDATA\[.*?\]\]>/
const processingInstruction = /<\?.*?\?>/
const doctype = /<!DOCTYPE[^[>]*(?:\[.*?\]\s*)?>/
/** Captures the slash of an end tag, and the name. */
const tagName = /<(\/?)([^\s/>!?"']+)(?=[\s/>])/
/** The attributes and the closing `>`. A quoted value may contain a `>` too. */
const restOfTag = /[^>"']*(?:(?:"[^"]*"|'[^']*')[^>"']*)*>/
const tag = new RegExp(tagName.source + restOfTag.source)
const xmlToken = new RegExp(
  [plainText, comment, cdata, processingInstruction, doctype, tag].map(it => it.source).join('|'),
  'gsy',
)

interface OpenElement {
  readonly name: string
  /** The position of its start tag, and the index of that tag's line. */
  readonly from: number
  readonly line: number
  /** Whether the element is shown as it was written, because new whitespace in it could change its meaning. */
  isVerbatim: boolean
}

const indentLevelsMax = 40

/** False for text and CDATA. */
const isMarkup = (token: string): boolean => token.startsWith('<') && !token.startsWith('<![')
/** Whitespace with a line break is taken for earlier formatting, and not for content. */
const isIndentation = (token: string): boolean => !/[^ \t\r\n]/.test(token) && token.includes('\n')

/**
 * Puts each element on a line of its own, for display. Elements that contain text stay as they were written, and so does XML whose tags
 * don't match. Entities are never expanded. The text may be truncated.
 */
export function indentXml(text: string): string {
  const lines: string[] = []
  const openElements: OpenElement[] = []
  const addLine = (line: string) => lines.push('  '.repeat(Math.min(openElements.length, indentLevelsMax)) + line)
  let end = 0
  for (const { 0: token, 1: slash, 2: name, index } of text.matchAll(xmlToken)) {
    end = index + token.length
    const parent = openElements.at(-1)
    if (slash === '/') {
      if (parent === undefined || parent.name !== name) return text
      openElements.pop()
      const hasNoChildren = lines.length === parent.line + 1
      const isVerbatim = parent.isVerbatim || hasNoChildren
      // The lines of a verbatim element are dropped again, and its original text replaces them.
      if (isVerbatim) lines.length = parent.line
      addLine(isVerbatim ? text.slice(parent.from, end) : token)
    } else if (isMarkup(token)) {
      const line = lines.length
      addLine(token)
      const isVerbatim = /\sxml:space\s*=\s*["']preserve/.test(token)
      const isStartTag = name !== undefined && !token.endsWith('/>')
      if (isStartTag) openElements.push({ name, from: index, line, isVerbatim })
    } else if (parent === undefined) {
      // Text outside of the root element is not XML.
      if (token.trim() !== '') return text
    } else parent.isVerbatim ||= !isIndentation(token)
  }
  // In a truncated text, some elements are still open. From the outermost verbatim one on, the text stays as it was written.
  const unfinished = openElements.find(element => element.isVerbatim)
  if (unfinished === undefined) return lines.join('\n') + text.slice(end)
  lines.length = unfinished.line
  openElements.length = openElements.indexOf(unfinished)
  addLine(text.slice(unfinished.from))
  return lines.join('\n')
}
