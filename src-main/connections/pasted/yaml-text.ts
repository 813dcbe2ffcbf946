import { createLineFinder, type Setting } from './connection-draft.ts'

/** Stands for a value that the text does not contain. */
export const unresolvedValue = '$(unresolved)'

/** Bounds the work for aliases that are circular or multiply. */
const nodesMax = 30_000
const depthMax = 64

/** Helm's and Jinja's templates are not YAML until their expressions are replaced, and their statements removed. */
const withoutTemplates = (text: string): string =>
  text
    .replace(/^[ \t]*(?:\{\{.*\}\}|\{%.*%\})[ \t]*$/gm, '')
    .replace(/\{\{[^{}\n]*\}\}/g, unresolvedValue)
    // Maven replaces `@name@` before Spring reads the file.
    .replace(/(?<=: )@[\w.-]+@/g, unresolvedValue)

/** Returns the values of each document with their full names. Undefined if the text is not YAML or is only a plain string. */
export async function readYamlDocuments(template: string): Promise<readonly (readonly Setting[])[] | undefined> {
  const { parseAllDocuments, isAlias, isCollection, isMap, isNode, isScalar, isSeq } = await import('yaml')
  const text = withoutTemplates(template)
  const findLine = createLineFinder(text)
  const anchors = new Map<string, unknown>()
  let nodes = 0
  const flatten = (name: string, written: unknown, line: number, depth: number): Setting[] => {
    const node = isAlias(written) ? anchors.get(written.source) : written
    if (!isNode(node) || ++nodes > nodesMax || depth > depthMax) return []
    if (node.anchor !== undefined) anchors.set(node.anchor, node)
    // Tags such as `!Ref` and `!vault` say where the value comes from.
    if (node.tag?.startsWith('!')) return [{ name, value: unresolvedValue, line }]
    // The source keeps a password such as 007 or 1e5 from being read as a number.
    if (isScalar(node)) return node.value === null ? [] : [{ name, value: node.source ?? String(node.value), line }]
    const child = (key: string, value: unknown, start: unknown): Setting[] =>
      flatten(
        [name, key].filter(part => part !== '').join('.'),
        value,
        findLine(isNode(start) ? (start.range?.[0] ?? 0) : 0),
        depth + 1,
      )
    if (isSeq(node)) {
      const items = node.items.flatMap((item, index) => child(String(index), item, item))
      return node.items.every(isScalar) ? joinList(name, items, line) : items
    }
    if (!isMap(node)) return []
    // `tls: {}` enables TLS.
    if (node.items.length === 0) return /(?:tls|ssl)$/i.test(name) ? [{ name, value: 'true', line }] : []
    const pairs = node.items.map(({ key, value }) => ({ key: isScalar(key) ? (key.source ?? '') : '', value, start: key }))
    const own = pairs.flatMap(({ key, value, start }) => (key === '<<' ? [] : child(key, value, start)))
    const bases = pairs.flatMap(({ key, value }) => (key === '<<' ? (isSeq(value) ? value.items : [value]) : []))
    const names = new Set(own.map(setting => setting.name))
    return [...bases.flatMap(base => child('', base, base)).filter(setting => !names.has(setting.name)), ...own]
  }
  const documents = parseAllDocuments(text, { uniqueKeys: false, prettyErrors: false }).filter(
    ({ contents }) => !isScalar(contents) || contents.value !== null,
  )
  if (documents.some(({ errors, contents }) => errors.length > 0 || !isCollection(contents))) return undefined
  return documents.map(({ contents }) => flatten('', contents, 1, 0))
}

/** Joins a list of values with commas, unless it is a container's list of `NAME=value`, where a mere name has the host's value. */
function joinList(name: string, items: readonly Setting[], line: number): Setting[] {
  const assignments = items.map(({ value }) => /^([A-Za-z_][\w.-]*)(?:=([\s\S]*))?$/.exec(value))
  if (assignments.includes(null) || assignments.every(found => found?.[2] === undefined))
    return items.length === 0 ? [] : [{ name, value: items.map(({ value }) => value).join(','), line }]
  return assignments.map((found, index) => ({
    name: `${name === '' ? 'env' : name}.${found?.[1]}`,
    value: found?.[2] ?? unresolvedValue,
    line: items[index]?.line,
  }))
}
