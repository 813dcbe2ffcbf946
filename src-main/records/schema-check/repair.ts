// Helps a user whose draft of a schema is incompatible with an earlier version: it marks the problems in the draft's text, and suggests
// a compatible draft. An `IncompatibleWith` has the earlier version's text (`schema`), the `problems`, and which one is the `reader`.
import type {
  IncompatibleWith,
  RepairStep,
  SchemaField,
  SchemaRepair,
  SchemaType,
  LocatedProblem,
} from '../../contract/views/registry.ts'
import {
  insertAfter,
  optionalAvroField,
  replaceRange,
  textAt,
  withoutPart,
  withValues,
} from '../../formats/outline/edit-schema.ts'
import { fieldsByPath, formatSchema } from '../../formats/outline/schema-fields.ts'
import { createProblemLocator } from '../../formats/outline/locate-problem.ts'

/**
 * Locates a draft's compatibility problems in its text. If a problem's path refers to the earlier version, the same field of the draft is
 * marked, or the start of the draft if it has no such field.
 */
export function locateProblems(type: SchemaType, draft: string, incompatibility: IncompatibleWith): readonly LocatedProblem[] {
  const locateInDraft = createProblemLocator(type, draft)
  const locateInEarlier = createProblemLocator(type, incompatibility.schema)
  const fields = fieldsByPath(type, draft)
  return incompatibility.problems.map(({ rule, path, text: message }) => {
    const inDraft = locateInDraft(path)
    const inEarlier = locateInEarlier(path)
    // Decide which schema the path refers to. In Avro it is always the reader's. In other formats, a path is followed only as far as a
    // schema has it, so the draft counts only if the path gets further there.
    const refersToEarlier = type === 'AVRO' ? incompatibility.reader === 'earlier' : inEarlier.field.startsWith(inDraft.field)
    const { field } = refersToEarlier ? inEarlier : inDraft
    const { from, to } = inDraft.field === field ? inDraft : (fields.get(field) ?? { from: 0, to: 1 })
    return { field, from, to, rule, path, message }
  })
}

/** Locates parser errors by the position they mention: a line of a .proto file, or an offset in JSON. */
export const locateMessages = (draft: string, messages: readonly string[]): readonly LocatedProblem[] =>
  messages.flatMap(message => {
    const location = parseLocation(draft, message)
    return location === undefined ? [] : [{ field: '', rule: '', path: '', message, ...location }]
  })

function parseLocation(draft: string, message: string): Pick<LocatedProblem, 'from' | 'to'> | undefined {
  const position = /\bposition (\d+)/.exec(message)?.[1]
  if (position !== undefined) return { from: Number(position), to: Number(position) + 1 }
  const line = /\bline (\d+)/.exec(message)?.[1]
  if (line === undefined) return undefined
  const lines = draft.split('\n')
  // Every line but the first starts after a line break.
  const from = lines.slice(0, Number(line) - 1).join('\n').length + (line === '1' ? 0 : 1)
  return { from, to: from + (lines[Number(line) - 1]?.length ?? 0) }
}

/** Each step parses the schema again, so many steps on a large schema would block the main process. */
const stepsMax = 12
const charsMax = 100_000

/** Edits a draft field by field until `findIncompatibility` finds no problem. Returns null if it does not get there. */
export async function suggestRepair(
  type: SchemaType,
  draft: string,
  findIncompatibility: (schema: string) => Promise<IncompatibleWith | null>,
): Promise<SchemaRepair | null> {
  if (draft.length > charsMax) return null
  const steps: RepairStep[] = []
  for (let schema = draft; steps.length <= stepsMax; ) {
    const incompatibility = await findIncompatibility(schema)
    if (incompatibility === null) return { schema: formatSchema(type, schema), steps }
    const next = fixFirstProblem(type, schema, incompatibility)
    if (next?.schema === undefined || next.schema === schema) return null
    steps.push(next.step)
    schema = next.schema
  }
  return null
}

interface Edit {
  readonly step: RepairStep
  /** The edited text. Undefined if the edit is not possible. */
  readonly schema: string | undefined
}

/** Fixes the first problem, keeping the draft's additions wherever possible. */
function fixFirstProblem(type: SchemaType, draft: string, incompatibility: IncompatibleWith): Edit | undefined {
  const [problem] = locateProblems(type, draft, { ...incompatibility, problems: incompatibility.problems.slice(0, 1) })
  if (problem === undefined || problem.field === '') return undefined
  const { field, rule } = problem
  const fields = fieldsByPath(type, draft)
  const draftField = fields.get(field)
  const earlierField = fieldsByPath(type, incompatibility.schema).get(field)
  const edit = (kind: RepairStep['kind'], schema: string | undefined, values: readonly string[] = []): Edit => ({
    step: { kind, field, values },
    schema,
  })
  // JSON Schema: the problem marks a name in `required`, so removing that name makes the property optional.
  if (rule === 'REQUIRED_ATTRIBUTE_ADDED' && incompatibility.reader === 'new')
    return edit('optional', withoutPart(type, draft, problem))
  // The field is new. Make it optional if that helps, and otherwise drop it.
  if (earlierField === undefined) {
    if (draftField === undefined) return undefined
    if (type === 'AVRO') return edit('optional', replaceRange(draft, draftField, optionalAvroField(textAt(draft, draftField))))
    if (rule !== 'REQUIRED_FIELD_ADDED') return edit('drop', withoutPart(type, draft, draftField))
    return edit('optional', replaceRange(draft, draftField, textAt(draft, draftField).replace(/^required/, 'optional')))
  }
  const earlierText = textAt(incompatibility.schema, earlierField)
  // The field was removed, so bring it back.
  if (draftField === undefined) {
    const sibling = findLastSibling(fields, field)
    return edit('keep', sibling && insertAfter(type, draft, sibling, earlierText))
  }
  // The field was changed. Add its lost enum symbols again, or else restore its earlier text.
  const lostSymbols = earlierField.values.filter(value => !draftField.values.includes(value))
  if (rule === 'MISSING_ENUM_SYMBOLS' && incompatibility.reader === 'new')
    return edit('keepValues', withValues(draft, problem, lostSymbols), lostSymbols)
  return edit('restore', replaceRange(draft, draftField, earlierText))
}

/** Returns the last field that has the same parent as `path`, such as the last one of `items` for `items.price`. */
function findLastSibling(fields: ReadonlyMap<string, SchemaField>, path: string): SchemaField | undefined {
  const parent = fields.get(path.slice(0, Math.max(0, path.lastIndexOf('.'))))
  const isTopLevel = (field: SchemaField) => field.path === field.name
  return (parent?.fields ?? [...fields.values()].filter(isTopLevel)).at(-1)
}
