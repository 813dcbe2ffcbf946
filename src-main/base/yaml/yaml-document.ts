import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument, type SchemaOptions } from 'yaml'
import type { Path } from './yaml-fields.ts'
import { findMisreadings, quoteYaml } from './yaml-misreadings.ts'

interface YamlProblem {
  readonly line: number
  readonly message: string
}

interface ParsedYaml {
  readonly document: Document
  /** The first syntax error, or text of which YAML drops a part. */
  readonly problem: YamlProblem | undefined
  /** Values that are valid YAML, but may have been meant otherwise. */
  readonly warnings: readonly (YamlProblem & { readonly path: Path })[]
  readonly findLine: (path: Path) => number
}

/** Parses a file that people write by hand. `content` is what it holds, such as `scenario`. */
export function parseYaml(text: string, content: string, options: SchemaOptions = {}): ParsedYaml {
  const lineCounter = new LineCounter()
  const source = text.replace(/^\uFEFF/, '')
  const document = parseDocument(source, { ...options, lineCounter, prettyErrors: false, logLevel: 'error' })
  const lineAt = (position: number) => Math.max(1, lineCounter.linePos(position).line)
  const syntaxError = findSyntaxError(document, source, content)
  const misreadings = syntaxError === undefined ? findMisreadings(document, source) : []
  const error = syntaxError ?? misreadings.find(it => it.isCertain)
  return {
    document,
    problem: error && { line: lineAt(error.position), message: error.message },
    warnings: misreadings.flatMap(({ isCertain, position, path, message }) =>
      isCertain ? [] : [{ line: lineAt(position), path, message }],
    ),
    findLine: path => lineAt(findPosition(document, path)),
  }
}

function findSyntaxError(document: Document, text: string, content: string): { position: number; message: string } | undefined {
  const [error] = document.errors
  if (error === undefined) return undefined
  const knownCauses = [
    { pattern: /^<{7} /m, message: 'A merge conflict begins here. Resolve it.' },
    { pattern: /^```/m, message: `This line belongs to Markdown, not to the ${content}. Remove it, and the one that closes it.` },
    {
      pattern: /[:-]\u00a0|^ *\u00a0/m,
      message: 'This line has a no-break space, as in text from a web page. Type a plain one.',
    },
  ]
  const cause = knownCauses.find(({ pattern }) => pattern.test(text))
  if (cause !== undefined) return { position: text.search(cause.pattern), message: cause.message }
  const messages: Readonly<Record<string, string>> = {
    TAB_AS_INDENT: 'YAML does not indent with tabs. Use spaces.',
    MULTIPLE_DOCS: `A file holds one ${content}. Remove this "---" and what follows it.`,
    DUPLICATE_KEY: 'This name is there twice. If a new entry of a list begins here, put "- " before it.',
  }
  const position = error.pos[0]
  const message = messages[error.code]
  if (message !== undefined) return { position, message }
  const fix = suggestQuotes(text, position)
  const advice = fix === undefined ? '' : ` If the value is text, write ${fix.quoted}.`
  return { position: fix?.position ?? position, message: `This is not YAML: ${error.message}.${advice}` }
}

/** A line such as `name: value` or `- name: value`. The group `name` has everything before the value. */
const entryLine = /^(?<name> *(?:- +)?[\w.-]+: +)(?<value>\S.*)/gm

/** Finds the value whose quoting removes the error. An unclosed bracket is reported only on the next line. */
function suggestQuotes(text: string, errorPosition: number): { readonly position: number; readonly quoted: string } | undefined {
  const lineEnd = text.includes('\n', errorPosition) ? text.indexOf('\n', errorPosition) : text.length
  const entries = [...text.slice(0, lineEnd).matchAll(entryLine)]
  for (const entry of entries.slice(-2).reverse()) {
    const { name, value } = entry.groups as Record<'name' | 'value', string>
    const quoted = quoteYaml(value.trimEnd())
    const fixed = `${text.slice(0, entry.index)}${name}${quoted}${text.slice(entry.index + entry[0].length)}`
    const fixedLineEnd = lineEnd + fixed.length - text.length
    const [nextError] = parseDocument(fixed, { prettyErrors: false, logLevel: 'error' }).errors
    if (nextError === undefined || nextError.pos[0] > fixedLineEnd + 1) return { position: entry.index, quoted }
  }
  return undefined
}

/** The text position of the key at the end of the path, or of its closest existing ancestor. */
function findPosition(document: Document, path: Path): number {
  const parent = document.getIn(path.slice(0, -1), true)
  const last = path.at(-1)
  if (last === undefined) return 0
  const pair = isMap(parent) ? parent.items.find(({ key }) => isScalar(key) && String(key.value) === last) : undefined
  const node = isSeq(parent) ? parent.items[Number(last)] : pair?.key
  const position = isNode(node) ? node.range?.[0] : undefined
  return position ?? findPosition(document, path.slice(0, -1))
}
