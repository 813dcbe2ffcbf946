// Finds pasted settings that contradict each other, such as `sasl.username=alice` and `KAFKA_USER=bob`. Two settings conflict if
// applying them in one order gives another connection than applying them in the other order.
import { isDeepStrictEqual } from 'node:util'
import { type RecognizedSettings, createDraft, isPropertyOrVariable, type Setting } from './connection-draft.ts'
import { describeSetting, type KnownSetting } from './setting-names.ts'

/**
 * Removes both sides of each conflict, and appends a message about it to `problems`. A `KnownSetting` is a setting whose name was
 * recognized, together with the function (`apply`) that writes its value into a draft of the connection.
 *
 * Java properties in a `--command-config` file are an exception, and `followsJavaRules` identifies them. As in Kafka's tools, they are
 * always kept, and any other setting that conflicts with them is dropped silently.
 */
export function removeConflicts(
  settings: readonly KnownSetting[],
  followsJavaRules: (setting: Setting) => boolean,
  problems: string[],
): readonly KnownSetting[] {
  const javaProperties = settings.filter(it => followsJavaRules(it.setting))
  const isOverridden = (knownSetting: KnownSetting): boolean =>
    javaProperties.some(property => isConflict(knownSetting, property))
  const otherSettings = settings.filter(it => !followsJavaRules(it.setting) && !isOverridden(it))
  const conflicts = findConflicts(otherSettings)
  for (const conflict of conflicts) problems.push(describeConflict(conflict))
  const consistentSettings = otherSettings.filter(it => !isInAnyConflict(it, conflicts))
  return [...consistentSettings, ...javaProperties]
}

interface Conflict {
  readonly earlier: KnownSetting
  readonly later: KnownSetting
}

/** Compares each setting with the earlier ones. Of several synonyms, it is enough to compare with the first. */
function findConflicts(settings: readonly KnownSetting[]): Conflict[] {
  const conflicts: Conflict[] = []
  const earlierSettings: KnownSetting[] = []
  for (const later of settings) {
    if (isInAnyConflict(later, conflicts)) continue
    for (const earlier of earlierSettings) if (isConflict(earlier, later)) conflicts.push({ earlier, later })
    if (!earlierSettings.some(earlier => areSynonyms(earlier, later))) earlierSettings.push(later)
  }
  return conflicts
}

/** Synonyms, such as `sasl.username` and `sasl.user`, are applied by the same function. */
const areSynonyms = (one: KnownSetting, other: KnownSetting): boolean => one.apply === other.apply

/** Whether the setting or one of its synonyms is a side of a conflict. */
const isInAnyConflict = (setting: KnownSetting, conflicts: readonly Conflict[]): boolean =>
  conflicts.some(({ earlier, later }) => areSynonyms(setting, earlier) || areSynonyms(setting, later))

/** Comparing the results also finds conflicts between different kinds of settings, such as `sasl.password` and the password in JAAS. */
function isConflict(one: KnownSetting, other: KnownSetting): boolean {
  // Amazon MSK lists one address for each way of logging in, and any of them will do.
  const areMskAddresses = [one, other].every(it => it.knownName.startsWith('bootstrap.broker.string'))
  return !areMskAddresses && !isDeepStrictEqual(applyInOrder(one, other), applyInOrder(other, one))
}

/** Applies the settings to an empty draft. Warnings are dropped, because their order would differ even without a conflict. */
function applyInOrder(...settings: readonly KnownSetting[]): RecognizedSettings {
  const draft = createDraft()
  for (const { apply, setting } of settings) apply(setting.value.trim(), draft, setting)
  return { ...draft, warnings: [] }
}

const describeConflict = ({ earlier, later }: Conflict): string =>
  `${describeSetting(earlier.setting)} and ${describeSetting(later.setting)} conflict, so neither was used: keep only one.`

/** Resolves repeated names as Kafka's tools do: in a properties file or a list of variables, the last value wins. */
export function removeOverridden(settings: readonly Setting[]): readonly Setting[] {
  const lastSettingByKey = new Map<string | symbol, Setting>()
  for (const setting of settings) {
    const { section, impliedPrefix, name } = setting
    // A setting in any other format gets a unique key, so that it is always kept.
    const key = isPropertyOrVariable(setting) ? `${section} ${impliedPrefix} ${name}` : Symbol()
    lastSettingByKey.set(key, setting)
  }
  return [...lastSettingByKey.values()]
}
