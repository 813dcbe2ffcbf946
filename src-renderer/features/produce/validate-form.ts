// Validates the Produce form. A "part" is a record's key, its value or a header's value, together with the encoding chosen for it.
import { isUnchanged, type PartField, takesJson } from './part-field.ts'
import { isTemplate, parseTimestamp, type ProduceForm } from './produce-form.ts'
import { texts } from './texts.ts'

/** Validation errors, by field. */
export interface FormProblems {
  readonly key?: string
  readonly value?: string
  readonly timestamp?: string
}

/** Finds obvious mistakes. The main process checks everything again, including templates. */
export function validateForm(form: ProduceForm, timeZone: string): FormProblems {
  const keyProblem = partProblem(form.key, isTemplate(form, form.key))
  const valueProblem = partProblem(form.value, isTemplate(form, form.value))
  const parsedTime = parseTimestamp(form.timestamp, timeZone)
  return {
    ...(keyProblem === undefined ? {} : { key: keyProblem }),
    ...(valueProblem === undefined ? {} : { value: valueProblem }),
    ...(parsedTime !== null && 'problem' in parsedTime ? { timestamp: parsedTime.problem } : {}),
  }
}

/** Returns why the part cannot be sent. With `isFilledLater`, the text still has placeholders, so only the schema choice is checked. */
export function partProblem(part: PartField, isFilledLater = false): string | undefined {
  const { encoding, text, isNull, schema, subject } = part
  if (isNull || isUnchanged(part)) return undefined
  if (encoding === 'schema' && schema === '') return texts.problems.noSchema
  // A part that was copied from an existing record needs no subject, because its `envelope` already identifies the schema.
  if (encoding === 'registry' && subject === '' && part.envelope === undefined) return texts.problems.noSubject
  if (isFilledLater) return undefined
  if (takesJson(encoding)) return jsonProblem(text)
  return encoding === 'hex' && !isHex(text) ? texts.problems.notHex : undefined
}

/** Accepts pairs of hex digits, with any `0x` prefixes and separators. */
function isHex(text: string): boolean {
  const digits = text.replace(/0x|[\s:,-]/gi, '')
  return digits.length % 2 === 0 && !/[^0-9a-f]/i.test(digits)
}

export function jsonProblem(text: string): string | undefined {
  if (text.trim() === '') return texts.problems.emptyJson
  try {
    JSON.parse(text)
    return undefined
  } catch (error) {
    return texts.problems.notJson((error as Error).message)
  }
}
