import { forEachToken, parseString } from './json-scanner.ts'

/**
 * Returns the path to the field at a position in JSON text, as a list of names and array indexes. In `{"a":[5,7]}`, the position of `7`
 * gives `['a', 1]`. The text may be truncated. The path is empty outside of any field.
 */
export function stepsAt(text: string, position: number): (string | number)[] {
  const isObjectOrArray = /^\s*[{[]/.test(text)
  if (!isObjectOrArray) return []
  // One step for each open bracket: the current index of an array, or the current name of an object, which is null until it is read.
  const steps: (string | number | null)[] = []
  const replaceLastStep = (step: string | number | null) => steps.splice(-1, 1, step)
  // The callback returns whether to continue.
  forEachToken(text, (token, at) => {
    if (at > position) return false
    const lastStep = steps.at(-1)
    if (token === '{' || token === '[') steps.push(token === '{' ? null : 0)
    else if (token === '}' || token === ']') steps.pop()
    else if (token === ',') replaceLastStep(typeof lastStep === 'number' ? lastStep + 1 : null)
    else if (lastStep === null) replaceLastStep(parseString(token) ?? '')
    return true
  })
  // A name that could not be parsed, such as a truncated one, was stored as an empty string.
  return steps.filter(step => step !== null).filter(step => step !== '')
}
