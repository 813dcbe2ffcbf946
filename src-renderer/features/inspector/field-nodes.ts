// The model of the inspector's tree. It scans JSON text one level at a time, so numbers keep their digits and large values stay cheap.
// A node with more than 100 children gets ranges as its children: an array of 250 items has `0 … 99`, `100 … 199` and `200 … 249`.
// A node is cut if only the start of a large value was loaded, and its JSON ends early, as in `{"name": "Ad`.
import { everyElement, type PathStep } from '../../../src-main/shared/fields/field-path.ts'
import { forEachChild, isJson, parseString, skipWhitespace, valueEnd } from '../../../src-main/shared/json/json-scanner.ts'
import type { RecordField } from '../../../src-main/shared/fields/record-field.ts'
import type { DecodedPart, RecordDetail } from '../../../src-main/contract/views/records.ts'

export interface FieldTreeNode {
  /** The same for the same field of every record. */
  readonly id: string
  readonly label: string
  /** Null for a range of children, and inside a header, where queries cannot reach. */
  readonly field: RecordField | null
  /** The value as JSON text. Empty for a range. */
  readonly json: string
  /** The value continues beyond the loaded text. */
  readonly isCut: boolean
  /** Null if the node cannot be expanded. */
  readonly children: Children | null
}

interface Children {
  readonly kind: 'object' | 'array' | 'range'
  readonly count: number
  readonly list: () => readonly FieldTreeNode[]
}

/** More children are grouped into ranges, which bounds the rows that one click can add. */
const childrenMax = 100

/** Whether a key or value can be shown as a tree: it is JSON, a quoted string or one short line. The rest is easier to read as text. */
export function hasTree(part: DecodedPart | null): boolean {
  if (typeof part?.text !== 'string' || part.decoder === 'hex' || part.language === 'xml') return false
  return part.language === 'json' || part.text.startsWith('"') || oneShortLine.test(part.text)
}

const oneShortLine = /^.{1,200}$/

type PartText = Pick<DecodedPart, 'text' | 'language' | 'truncated'>

/** Returns the top-level nodes of a key or value: its fields, or a single node if it has none. */
export function listPartNodes(root: 'key' | 'value', part: PartText): readonly FieldTreeNode[] {
  // Kafka Connect writes a string in quotes, and some producers serialize their JSON twice.
  const isJsonString = /^".*"$/s.test(part.text ?? '') && isJson(part.text ?? '')
  const language = isJsonString ? 'json' : part.language
  const node = createNode({ id: root, label: root, field: { root, steps: [] }, ...readPartJson({ ...part, language }) })
  return node.children?.list() ?? [node]
}

/** Returns one node for each header. Several headers may have the same name. */
export function listHeaderNodes(headers: RecordDetail['headers']): readonly FieldTreeNode[] {
  return listRange('headers', 0, headers.length, index => {
    const { name, value } = headers[index] as RecordDetail['headers'][number]
    const earlierWithSameName = headers.slice(0, index).filter(it => it.name === name).length
    const id = `headers/${JSON.stringify(name)}${earlierWithSameName}`
    return createNode({ id, label: name, field: { root: 'header', name }, ...readPartJson(value) })
  })
}

/**
 * Returns a key, value or header as JSON. Other text becomes a JSON string with only its first line, because the line breaks of
 * some formats exist only in the inspector.
 */
function readPartJson(part: PartText | null): Pick<FieldTreeNode, 'json' | 'isCut'> {
  if (part === null) return { json: 'null', isCut: false }
  const text = part.text ?? ''
  if (part.language === 'json') return { json: text, isCut: part.truncated }
  const [line = ''] = text.split('\n', 1)
  const isCut = part.truncated || part.text === null || line !== text
  const quotedLine = JSON.stringify(line)
  // A string that is cut has no closing quote.
  return { json: isCut ? quotedLine.slice(0, -1) : quotedLine, isCut }
}

type NodeWithoutChildren = Omit<FieldTreeNode, 'children'>

/** Completes a node with its children, which are only created when they are first listed. */
function createNode(node: NodeWithoutChildren): FieldTreeNode {
  const text = unwrapEmbeddedJson(node)
  const from = skipWhitespace(text, 0)
  if (text[from] !== '{' && text[from] !== '[') return { ...node, children: null }
  const kind = text[from] === '{' ? 'object' : 'array'
  const { names, starts } = scanChildren(text, from, node.isCut)
  function createChild(index: number): FieldTreeNode {
    const step = names[index] ?? index
    const start = starts[index] ?? 0
    const end = valueEnd(text, start)
    const { field } = node
    return createNode({
      id: `${node.id}/${JSON.stringify(step)}`,
      label: String(step),
      field: field !== null && 'steps' in field ? { ...field, steps: [...field.steps, step] } : null,
      json: text.slice(start, end),
      isCut: node.isCut && end >= text.length,
    })
  }
  const count = starts.length
  return { ...node, children: count === 0 ? null : { kind, count, list: once(() => listRange(node.id, 0, count, createChild)) } }
}

/** Matches a JSON string whose content starts like an object or an array. Only the start of a value is tested. */
const embeddedJsonStart = /^"(?:\s|\\[nrt])*[{[]/
const testedCharsMax = 200

/** Returns the JSON inside a string such as `"{\"id\": 1}"`, so that it can be expanded too. Any other JSON is returned as it is. */
function unwrapEmbeddedJson({ json, isCut }: NodeWithoutChildren): string {
  const mayEmbedJson = embeddedJsonStart.test(json.slice(0, testedCharsMax)) && !isCut
  const content = mayEmbedJson ? parseString(json) : undefined
  return content !== undefined && isJson(content) ? content : json
}

/** Finds where the value of each child of the object or array at `from` starts. `names` is empty for an array. */
function scanChildren(text: string, from: number, isCut: boolean): { names: string[]; starts: number[] } {
  const itemStarts: number[] = []
  // As in JSON.parse and in queries, the last member with a name wins.
  const memberStarts = new Map<string, number>()
  forEachChild(text, from, (nameOrIndex, valueStart) => {
    const end = valueEnd(text, valueStart)
    // A number or literal at the cut is left out, because its first digits would look like another number.
    const isCutLiteral = isCut && end >= text.length && !/["{[]/.test(text.charAt(valueStart))
    if (isCutLiteral) return end
    if (typeof nameOrIndex === 'string') memberStarts.set(nameOrIndex, valueStart)
    else itemStarts[nameOrIndex] = valueStart
    return end
  })
  const isObject = text[from] === '{'
  return { names: [...memberStarts.keys()], starts: isObject ? [...memberStarts.values()] : itemStarts }
}

/** Returns the children from `from` up to `to`, or at most `childrenMax` ranges of them if they are too many. */
function listRange(parentId: string, from: number, to: number, createChild: (index: number) => FieldTreeNode): FieldTreeNode[] {
  // Each listed node stands for 1, 100, 10,000 … children: the smallest of these numbers that keeps the list short enough.
  let childrenPerNode = 1
  while (childrenPerNode * childrenMax < to - from) childrenPerNode *= childrenMax
  return Array.from({ length: Math.ceil((to - from) / childrenPerNode) }, (_, index) => {
    const start = from + index * childrenPerNode
    if (childrenPerNode === 1) return createChild(start)
    const end = Math.min(to, start + childrenPerNode)
    const list = once(() => listRange(parentId, start, end, createChild))
    const children = { kind: 'range', count: end - start, list } as const
    return {
      id: `${parentId}/${start}+${childrenPerNode}`,
      label: `${start} … ${end - 1}`,
      field: null,
      json: '',
      isCut: false,
      children,
    }
  })
}

function once<T>(create: () => T): () => T {
  let value: T | undefined
  return () => (value ??= create())
}

export interface TreeRow {
  readonly node: FieldTreeNode
  /** From 1, as in ARIA. */
  readonly level: number
  readonly position: number
  readonly siblingCount: number
  readonly isExpanded: boolean
}

/** Until the user chooses, small values are expanded, as long as the tree stays short. */
const autoExpandLimits = { charsMax: 20_000, levelMax: 8, rowsMax: 200 }

/** Flattens the tree into its visible rows. `expanded` says, by node id, which nodes the user has expanded or collapsed. */
export function listTreeRows(roots: readonly FieldTreeNode[], expanded: ReadonlyMap<string, boolean>): TreeRow[] {
  const rows: TreeRow[] = []
  let autoExpandedRows = 0
  function visit(nodes: readonly FieldTreeNode[], level: number): void {
    for (const [index, node] of nodes.entries()) {
      const { children, json, id } = node
      const isRange = children?.kind === 'range'
      const isSmall = !isRange && json.length <= autoExpandLimits.charsMax && level <= autoExpandLimits.levelMax
      const isAutoExpanded = children !== null && isSmall && autoExpandedRows < autoExpandLimits.rowsMax
      if (isAutoExpanded) autoExpandedRows += Math.min(children.count, childrenMax)
      const isExpanded = children !== null && (expanded.get(id) ?? isAutoExpanded)
      rows.push({ node, level, position: index + 1, siblingCount: nodes.length, isExpanded })
      if (isExpanded) visit(children.list(), level + 1)
    }
  }
  visit(roots, 1)
  return rows
}

/** Returns a string without its quotes, and any other value as it was written. */
export function readNodeText({ json, isCut }: FieldTreeNode): string {
  if (!json.startsWith('"')) return json
  // The cut may be inside an escape such as `\u00e9`. So up to five characters are dropped, until a closing quote makes valid JSON.
  const candidates = isCut ? [0, 1, 2, 3, 4, 5].map(count => `${json.slice(0, json.length - count)}"`) : [json]
  for (const candidate of candidates) if (isJson(candidate)) return parseString(candidate) ?? ''
  return ''
}

/** Replaces array indexes with `[*]`, because people look for any order line rather than the third one. */
export const withAnyElement = (field: RecordField): RecordField =>
  'steps' in field
    ? { ...field, steps: field.steps.map((step): PathStep => (typeof step === 'number' ? everyElement : step)) }
    : field
