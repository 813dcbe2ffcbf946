import { type PathStep, tryParsePath } from '../../shared/fields/field-path.ts'
import { resolveField } from '../../shared/fields/record-field.ts'

/** The field that identifies an input record, and the field of an output record that repeats it. Paths start with the part of the record. */
export interface ScenarioLink {
  readonly input: readonly PathStep[]
  readonly output: readonly PathStep[]
}

export const linkSyntax =
  'a field such as key, value.id or headers.trace-id, or the input and output fields as in value.id=value.orderId'

/** Returns undefined unless the text follows `linkSyntax`. */
export function parseLink(text: string): ScenarioLink | undefined {
  // An equals sign inside a quoted name does not separate the two fields.
  const fields = text.split(/=(?![^[]*\])/).map(it => parseField(it.trim()))
  const [input, output] = fields.length === 1 ? [fields[0], fields[0]] : fields
  return input === undefined || output === undefined || fields.length > 2 ? undefined : { input, output }
}

/** Paths mean the same as in queries and `compare`. */
function parseField(text: string): readonly PathStep[] | undefined {
  const steps = tryParsePath(text)
  if (typeof steps === 'number' || steps.length === 0 || steps.some(step => typeof step === 'symbol')) return undefined
  const field = resolveField(steps)
  if (field.root === 'header') return ['headers', field.name]
  return 'steps' in field ? [field.root, ...field.steps] : undefined
}
