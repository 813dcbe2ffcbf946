import { tokenize } from '../../../src-main/shared/json/json-scanner.ts'
import type { TypedField } from '../../../src-main/shared/fields/value-types.ts'

/** A field with the position of its value in the text. Of a list or an object, that is the opening bracket. */
export interface FieldSpan extends TypedField {
  readonly from: number
  readonly to: number
}

const typesByStart: Readonly<Record<string, TypedField['type']>> = {
  '"': 'string',
  '{': 'object',
  '[': 'array',
  t: 'boolean',
  f: 'boolean',
}

/** The fields of valid JSON in the order of its text, with the paths that `typedFields` gives them. */
export function* fieldSpans(json: string): Generator<FieldSpan> {
  const prefixes: string[] = []
  let previous = ''
  let path: string | undefined
  for (const { token, at: from } of tokenize(json)) {
    const prefix = prefixes.at(-1) ?? ''
    if (token === ':') {
      path = prefix + (JSON.parse(previous) as string)
      continue
    }
    if (path !== undefined && token !== 'null')
      yield { path, type: typesByStart[token.charAt(0)] ?? 'number', from, to: from + token.length }
    if (token === '{' || token === '[') prefixes.push(path === undefined ? prefix : `${path}.`)
    if (token === '}' || token === ']') prefixes.pop()
    path = undefined
    previous = token
  }
}
