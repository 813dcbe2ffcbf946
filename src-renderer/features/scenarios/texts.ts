// The UI texts for scenarios, which inject faults into a cluster and check what is expected of the connected applications.
import { formatCount, plural } from '../../../src-main/shared/text/numbers.ts'

export const texts = {
  choose: 'Scenarios',
  named: (title: string) => `Scenario: ${title}`,
  expected: 'Expectations',
  states: { waiting: 'Pending', met: 'Passed', missed: 'Failed', unknown: 'Inconclusive' },
  /** How many records the application handled before and after a fault. The description of the fault follows. */
  work: (before: number, after: number) => `${plural(before, 'record')} before, ${formatCount(after)} after:`,
  cause: 'Likely bug',
  fix: 'Fix',
  correct: 'What a correct application does',
  again: 'Run again',
  notKept: 'Open the scenario file again to rerun it.',
  stop: 'Stop',
  save: 'Save report',
  close: 'Close',
  last: 'Show last run',
  open: 'Open file…',
  file: 'Scenario file',
  tooLarge: 'This file is too large for a scenario.',
  note: 'A scenario injects faults on a schedule, and checks how the connected applications handle them.',
  guarantee: 'Guarantee',
  catches: 'Bugs it detects',
  faults: 'Faults',
  plan: 'On this cluster',
  source: 'Show YAML',
  /** Follows the reasons why the faults may have too little effect on this cluster. */
  doubted: 'On this cluster the scenario can fail, but cannot pass. "brokerbench scenario" runs it on a suitable one.',
  run: 'Run scenario',
  line: (line: number) => `Line ${line}:`,
} as const
