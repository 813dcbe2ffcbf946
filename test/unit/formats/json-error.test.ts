import { expect, it } from 'vitest'
import { isJson } from '../../../src-main/shared/json/json-scanner.ts'
import { describeJsonError, findJsonError } from '../../../src-main/formats/json/json-error.ts'

it.each([
  ['{"id":"A-', 'at line 1, column 10: expected a closing quote, but the text ends'],
  ['{"id":1', 'at line 1, column 8: expected a comma or }, but the text ends'],
  ['{\n  "é": NaN\n}', 'at line 2, column 8: expected a value, found NaN'],
  ['{"a":1,}', 'at line 1, column 8: expected a field name in double quotes, found }'],
  ['["a\\x"]', 'at line 1, column 4: expected a valid escape, found \\x'],
  ['{}{}', 'at line 1, column 3: expected the end, found {'],
  [Buffer.from('{"city":"Köln"}', 'latin1'), 'at line 1, column 11: expected UTF-8, found the byte 0xf6'],
])('locates the error in %s', (text, message) => {
  const bytes = Buffer.from(text)
  const error = findJsonError(bytes)
  expect(error && describeJsonError(bytes, error).message).toBe(message)
})

it('agrees with JSON.parse on every truncation, deletion and replacement', () => {
  const text = ' {"a":[1,-2.5e+3,{},[ ],{"b":null}],"c":"x\\n\\u00e9\\\\", "d" : [[true],false]}\n'
  const variants = Array.from(text).flatMap((_, at) => [
    text.slice(0, at),
    text.slice(at),
    ...['', ...Array.from('{}[]",:\\0e \n')].map(char => text.slice(0, at) + char + text.slice(at + 1)),
  ])
  // Deep nesting bypasses the fast check.
  const all = variants.flatMap(it => [it, `${'['.repeat(70)}${it}${']'.repeat(70)}`])
  expect(all.filter(it => (findJsonError(Buffer.from(it)) === undefined) !== isJson(it))).toEqual([])
})
