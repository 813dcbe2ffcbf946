// Lists the names that the sources offer to users. A freeze runs this file in the checkout of the release.
import { z } from 'zod'
import { apisWithErrors, errorsOfApi } from '../../../broker-core/traffic/faults/api-errors.ts'
import { validateFault } from '../../../broker-core/traffic/faults/validate-fault.ts'
import { commandNames } from '../../../src-main/cli/commands.ts'
import { describeCommand } from '../../../src-main/cli/help.ts'
import { readingTools } from '../../../src-main/cli/mcp/mcp-reading.ts'
import { writingTools } from '../../../src-main/cli/mcp/mcp-writing.ts'
import { findingIds } from '../../../src-main/contract/finding-catalogue.ts'
import { observationIds } from '../../../src-main/contract/views/explanations.ts'
import { explanationRules } from '../../../src-main/diagnosis/explanations/explain.ts'
import { type CommandDescription, windowCommand } from '../../../src-main/setup/flags.mjs'
import type { Fact } from './breaks.ts'
import { type JsonSchema, toInputSchema } from './narrowed-inputs.ts'

export async function listCommands(): Promise<Fact[]> {
  const facts: Fact[] = []
  for (const name of [...commandNames.ours, ...commandNames.kafka]) {
    const command = await describeCommand(name)
    if (command !== undefined) facts.push(...listCommandFacts(name, command))
  }
  // The desktop app has its own `open`.
  return [
    ...facts,
    ...listCommandFacts('open', windowCommand)
      .map(fact => `${fact} in the desktop app`)
      .slice(1),
  ]
}

function listCommandFacts(command: string, { actions = {}, flags, unused }: CommandDescription): Fact[] {
  const flagFacts = Object.entries({ ...flags, ...unused }).flatMap(([name, { letter, value }]) => {
    const forms = [
      ...(value === undefined ? [] : ['takes a value']),
      ...(value === undefined || value.startsWith('[') ? ['works without a value'] : []),
    ]
    const spellings = [`--${name}`, ...(letter === undefined ? [] : [`-${letter}`])]
    return spellings.flatMap(spelling => forms.map(form => `${command} ${spelling}: ${form}`))
  })
  return [command, ...Object.keys(actions).map(action => `${command} ${action}`), ...flagFacts]
}

export const listToolInputs = (): Record<string, JsonSchema> =>
  Object.fromEntries([...readingTools, ...writingTools].map(({ name, input }) => [name, toInputSchema(z.object(input))]))

export const listFindingIds = (): Fact[] => [...new Set([...findingIds, ...observationIds, ...explanationRules.map(it => it.id)])]

export const listFaultErrors = (): Fact[] =>
  apisWithErrors.flatMap(api =>
    [...new Set(errorsOfApi(api))].flatMap(error => [
      ...(isAccepted({ api, error }) ? [`${api} ${error}`] : []),
      ...(isAccepted({ api, error, applied: true }) ? [`${api} ${error}: works with applied`] : []),
    ]),
  )

function isAccepted(fault: object): boolean {
  try {
    validateFault(fault)
    return true
  } catch {
    return false
  }
}
