// Validates the Produce form. A "part" is a record's key, its value or a header's value, together with the encoding chosen for it.
import { isUnchanged, type PartField, takesJson } from './fields/part-field.ts'
import { isTemplate, parseTimestamp, type ProduceForm } from './produce-form.ts'
import { texts } from './texts.ts'

/** Validation errors, by field. */
export interface FormProblems {
  readonly key?: string
  readonly value?: string
  readonly timestamp?: string
}

/**
 * Finds obvious mistakes. The text of a template, which has placeholders such as `{{uuid}}`, is not checked here. The main process checks
 * everything again once it has filled them in.
 */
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

/** Returns why the part cannot be sent. If its text has placeholders, only the choice of the schema is checked. */
export function partProblem(part: PartField, hasPlaceholders = false): string | undefined {
  const { encoding, text, isNull, schema, subject } = part
  // If the part was copied from an existing record and is unchanged, its original bytes are sent.
  if (isNull || isUnchanged(part)) return undefined
  if (encoding === 'schema' && schema === '') return texts.problems.noSchema
  // A copied part needs no subject, because its `envelope` records the schema with which the original was serialized.
  const lacksSubject = subject === '' && part.envelope === undefined
  if (encoding === 'registry' && lacksSubject) return texts.problems.noSubject
  if (hasPlaceholders) return undefined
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
