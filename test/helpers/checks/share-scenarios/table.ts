import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Its head explains the steps. */
export const tableFile = join(import.meta.dirname, '../../../fixtures/share-scenarios.txt')

export interface Step {
  /** Counted from 0. */
  readonly line: number
  readonly text: string
  /** The words without `=`. */
  readonly words: readonly string[]
  readonly options: Readonly<Record<string, string>>
  /** Empty where a step has no answer. */
  readonly ofKafka: string
  /** The same, unless we differ on purpose. */
  readonly ofOurs: string
}

export interface Scenario {
  readonly title: string
  readonly steps: readonly Step[]
}

export function readScenarios(file = tableFile): Scenario[] {
  const scenarios: { title: string; steps: Step[] }[] = []
  for (const [line, text] of readFileSync(file, 'utf8').split('\n').entries()) {
    if (text.startsWith('  ')) scenarios.at(-1)?.steps.push(stepOf(text, line))
    else if (/^\w/.test(text)) scenarios.push({ title: text, steps: [] })
  }
  return scenarios
}

export const stepsOf = (rows: string): Step[] => rows.split('\n').map(stepOf)

function stepOf(row: string, line: number): Step {
  const [text = '', ofKafka = '', ofOurs = ofKafka] = row.split(/ -> | BUT WE /).map(part => part.trim())
  const parts = text.split(' ')
  const options = Object.fromEntries(parts.filter(part => part.includes('=')).map(part => part.split('=') as [string, string]))
  return { line, text, words: parts.filter(part => !part.includes('=')), options, ofKafka, ofOurs }
}

/** A step with its answer, as the table has it. */
export const rowOf = (step: Step, answer: string): string => (answer === '' ? step.text : `${step.text.padEnd(52)} -> ${answer}`)

/** The table with other answers of Kafka. */
export function tableWith(answers: ReadonlyMap<Step, string>, file = tableFile): string {
  const lines = readFileSync(file, 'utf8').split('\n')
  for (const [step, answer] of answers)
    lines[step.line] = `  ${rowOf(step, answer)}${step.ofOurs === step.ofKafka ? '' : ` BUT WE ${step.ofOurs}`}`
  return lines.join('\n')
}
