import { forEachToken, parseString } from './json-scanner.ts'

/** Returns the path to the field at a position in JSON text, which may be truncated. It is empty outside of any field. */
export function stepsAt(text: string, position: number): (string | number)[] {
  if (!/^\s*[{[]/.test(text)) return []
  // One step for each open bracket; null while an object waits for the next name.
  const steps: (string | number | null)[] = []
  forEachToken(text, (token, at) => {
    if (at > position) return false
    const step = steps.at(-1)
    if (token === '{' || token === '[') steps.push(token === '{' ? null : 0)
    else if (token === '}' || token === ']') steps.pop()
    else if (token === ',') steps.splice(-1, 1, typeof step === 'number' ? step + 1 : null)
    else if (step === null) steps.splice(-1, 1, parseString(token) ?? '')
    return true
  })
  return steps.filter(step => step !== null).filter(step => step !== '')
}
