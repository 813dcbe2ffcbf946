// Helps a user whose draft of a schema is incompatible with an earlier version: it marks the problems in the draft's text, and suggests
// a compatible draft. An `IncompatibleWith` has the earlier version's text (`schema`) and the `problems`. Its `reader` says which schema
// cannot read the other's data: the draft (`new`) or the `earlier` version.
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

/** What is marked for a problem with a field that the draft does not have. */
const startOfDraft = { from: 0, to: 1 }

/** Locates a draft's compatibility problems in its text. Each problem has a path into one of the two schemas, such as `/fields/2/type`. */
export function locateProblems(type: SchemaType, draft: string, incompatibility: IncompatibleWith): readonly LocatedProblem[] {
  // A locator follows a path as far as its schema has it. It returns the last field on the way, such as `customer.id`, and a text range.
  const locateInDraft = createProblemLocator(type, draft)
  const locateInEarlier = createProblemLocator(type, incompatibility.schema)
  const draftFields = fieldsByPath(type, draft)
  return incompatibility.problems.map(({ rule, path, text: message }) => {
    const inDraft = locateInDraft(path)
    const inEarlier = locateInEarlier(path)
    // In Avro, a path always refers to the reader. In other formats, it refers to the schema in which it leads further.
    const leadsAsFarInEarlier = inEarlier.field.startsWith(inDraft.field)
    const refersToEarlier = type === 'AVRO' ? incompatibility.reader === 'earlier' : leadsAsFarInEarlier
    const { field } = refersToEarlier ? inEarlier : inDraft
    // If the path leads to another field in the draft, as after fields were reordered, the affected field is looked up by its name.
    const leadsToFieldInDraft = inDraft.field === field
    const { from, to } = leadsToFieldInDraft ? inDraft : (draftFields.get(field) ?? startOfDraft)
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
    if (next === undefined || next.schema === schema) return null
    steps.push(next.step)
    schema = next.schema
  }
  return null
}

interface Fix {
  readonly kind: RepairStep['kind']
  /** The edited text. Undefined if the edit is not possible. */
  readonly schema: string | undefined
  /** The enum symbols that were added again. */
  readonly values?: readonly string[]
}

/** Fixes the first problem, keeping the draft's additions wherever possible. Returns undefined if it cannot be fixed. */
function fixFirstProblem(
  type: SchemaType,
  draft: string,
  incompatibility: IncompatibleWith,
): { readonly step: RepairStep; readonly schema: string } | undefined {
  const [problem] = locateProblems(type, draft, { ...incompatibility, problems: incompatibility.problems.slice(0, 1) })
  if (problem === undefined || problem.field === '') return undefined
  const fix = chooseFix(type, draft, incompatibility, problem)
  if (fix?.schema === undefined) return undefined
  return { step: { kind: fix.kind, field: problem.field, values: fix.values ?? [] }, schema: fix.schema }
}

/** The fix depends on whether the draft has added, removed or changed the affected field. */
function chooseFix(type: SchemaType, draft: string, incompatibility: IncompatibleWith, problem: LocatedProblem): Fix | undefined {
  const { field, rule } = problem
  const isDraftTheReader = incompatibility.reader === 'new'
  const draftFields = fieldsByPath(type, draft)
  const draftField = draftFields.get(field)
  const earlierField = fieldsByPath(type, incompatibility.schema).get(field)
  // JSON Schema: the problem marks a name in `required`, so removing that name makes the property optional.
  if (rule === 'REQUIRED_ATTRIBUTE_ADDED' && isDraftTheReader)
    return { kind: 'optional', schema: withoutPart(type, draft, problem) }

  const isAdded = earlierField === undefined
  if (isAdded) return draftField && fixAddedField(type, draft, draftField, rule)

  const earlierText = textAt(incompatibility.schema, earlierField)
  const isRemoved = draftField === undefined
  if (isRemoved) {
    // The field is brought back, after the other fields of its parent.
    const sibling = findLastSibling(draftFields, field)
    return { kind: 'keep', schema: sibling && insertAfter(type, draft, sibling, earlierText) }
  }

  // The field was changed. Add its lost enum symbols again, or else restore its earlier text.
  if (rule === 'MISSING_ENUM_SYMBOLS' && isDraftTheReader) {
    const lostSymbols = earlierField.values.filter(value => !draftField.values.includes(value))
    return { kind: 'keepValues', schema: withValues(draft, problem, lostSymbols), values: lostSymbols }
  }
  return { kind: 'restore', schema: replaceRange(draft, draftField, earlierText) }
}

/** Makes a new field optional if that helps, and otherwise drops it. */
function fixAddedField(type: SchemaType, draft: string, field: SchemaField, rule: string): Fix {
  const fieldText = textAt(draft, field)
  if (type === 'AVRO') return { kind: 'optional', schema: replaceRange(draft, field, optionalAvroField(fieldText)) }
  // This rule is Protobuf's, for a field with the label `required`.
  if (rule === 'REQUIRED_FIELD_ADDED')
    return { kind: 'optional', schema: replaceRange(draft, field, fieldText.replace(/^required/, 'optional')) }
  return { kind: 'drop', schema: withoutPart(type, draft, field) }
}

/** Returns the last field that has the same parent as `path`, such as the last one of `items` for `items.price`. */
function findLastSibling(fields: ReadonlyMap<string, SchemaField>, path: string): SchemaField | undefined {
  const parent = fields.get(path.slice(0, Math.max(0, path.lastIndexOf('.'))))
  const isTopLevel = (field: SchemaField) => field.path === field.name
  return (parent?.fields ?? [...fields.values()].filter(isTopLevel)).at(-1)
}
