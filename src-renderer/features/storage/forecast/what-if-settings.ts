// The storage forecast lets the user try other values for a topic's configs, such as `retention.ms`, without changing the topic.
// This file parses those what-if values.
import type { ForecastSetting } from '../../../../src-main/contract/views/forecast.ts'
import type { ConfigDefinition } from '../../../../src-main/contract/views/topics.ts'
import { configError } from '../../../common/configs/config-rules.ts'
import { readableValue } from '../../../common/configs/config-value-text.ts'
import { typedSetting } from '../../../common/configs/typed-setting.ts'

/** The text that the user has typed, by config name. */
export type TypedSettings = Readonly<Record<string, string>>

export interface ParsedSettings {
  /** The values that differ from the current ones, in Kafka's format. */
  readonly changed: Readonly<Record<string, string>>
  /** An error message for each invalid value, by config name. */
  readonly problems: Readonly<Record<string, string>>
}

/** Parses the what-if fields, dropping unchanged values and reporting invalid ones. */
export function parseWhatIfSettings(
  typedSettings: TypedSettings,
  currentSettings: readonly ForecastSetting[],
  definitions: readonly ConfigDefinition[],
): ParsedSettings {
  const changed: Record<string, string> = {}
  const problems: Record<string, string> = {}
  for (const [name, text] of Object.entries(typedSettings)) {
    const currentValue = currentSettings.find(it => it.name === name)?.value
    // Skip a field that still has its initial text. That text may be rounded, so parsing it would look like a change.
    if (currentValue !== undefined && text.trim() === readableValue(name, currentValue)) continue
    // All settings but the policy are amounts such as `7 days`, which `typedSetting` converts into Kafka's unit.
    const parsed = name === 'cleanup.policy' ? { value: text } : typedSetting(name, text)
    if ('problem' in parsed) {
      problems[name] = parsed.problem
      continue
    }
    const definition = definitions.find(it => it.name === name)
    const problem = definition === undefined ? undefined : configError(definition, parsed.value)
    if (problem !== undefined) problems[name] = problem
    else if (!isSameValue(parsed.value, currentValue)) changed[name] = parsed.value
  }
  return { changed, problems }
}

/** Compares numerically, because Kafka reports `0.5` where a user may type `0.50`. */
function isSameValue(value: string, current: string | undefined): boolean {
  if (value === current) return true
  // An empty text would count as the number 0.
  if (value === '' || current === undefined || current === '') return false
  return Number(value) === Number(current)
}
