import { everyElement, type PathStep } from './field-path.ts'
import { forEachChild, parseString, skipWhitespace, valueEnd } from '../json/json-scanner.ts'

export interface FieldSample {
  readonly steps: readonly PathStep[]
  /** The value's JSON text. */
  readonly json: string
}

const depthMax = 12
const fieldsMax = 1_000

/**
 * Lists the fields of a JSON text, also those of JSON inside strings, parents first. The elements of an array share the step `[*]`. A
 * truncated text gives the fields before the cut.
 */
export function listFieldPaths(text: string): FieldSample[] {
  const fields: FieldSample[] = []
  function visit(json: string, steps: readonly PathStep[]): void {
    const inner = parseString(json) ?? json
    const from = skipWhitespace(inner, 0)
    if (steps.length >= depthMax || !/^(?:\{\s*"|\[\s*[{["\d-])/.test(inner.slice(from, from + 80))) return
    forEachChild(inner, from, (step, valueFrom) => {
      const to = valueEnd(inner, valueFrom)
      if (fields.length >= fieldsMax) return inner.length
      const field = {
        steps: [...steps, typeof step === 'number' ? everyElement : step],
        json: inner.slice(valueFrom, to),
      } as const
      fields.push(field)
      visit(field.json, field.steps)
      return to
    })
  }
  visit(text, [])
  return fields
}
