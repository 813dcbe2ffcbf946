// Declares and parses the masking options of `copy`, `slice` and `mask`. Masking replaces private fields with pseudonyms. For example,
// `--mask orders:value.email=email` replaces `value.email` in the topic `orders` with fake email addresses. Such rules come from the
// command line and from a rules file.
import type { z } from 'zod'
import { describeLimit } from '../../../base/calls/parse-input.ts'
import { keepRule, maskingRules, maskRule, type Masking, type MaskRule } from '../../../contract/masking.ts'
import type { CopyProgress } from '../../../contract/views/copy.ts'
import { formatSafeValues, howToMaskInCli, safeValuesCaution } from '../../../shared/wording/mask-report.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { findRulesVersion, newestRulesVersion } from '../../../shared/wording/rules-file.ts'
import { pseudonymKinds, timeChoices, unmaskableChoices, type MaskProposal } from '../../../contract/views/masking.ts'
import { maskingSecret, maskingSecretFile } from '../../../settings/masking-secret.ts'
import { defaultFolder } from '../../connection/default-folder.ts'
import type { CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { inGroup, flag, oneOf, text, repeatableOption } from '../../shell/options.ts'
import { readJsonObject } from '../../shell/read-json.ts'

export const maskOptions = inGroup('masking', {
  mask: repeatableOption(
    '[TOPIC:]FIELD[=KIND]',
    `replace a field, such as key or value.email, with pseudonyms; kinds: ${pseudonymKinds.join(', ')}`,
  ),
  'mask-optional': repeatableOption('[TOPIC:]FIELD[=KIND]', 'like --mask, for a field that the records may not have'),
  'mask-file': text('FILE', 'masking rules, as written by brokerbench mask --out'),
  'mask-proposed': flag('also mask every field that looks private; brokerbench mask shows which'),
  anonymize: flag('mask every key, value field and header value, except those named with --keep'),
  keep: repeatableOption('[TOPIC:]FIELD', 'leave this field unmasked, with everything inside it'),
  'keep-safe': flag('with --anonymize: keep envelope metadata, standard codes, and fields such as status and type'),
  unmaskable: oneOf(unmaskableChoices, 'for records that cannot be masked; default: copy fails, slice uses placeholder'),
  times: oneOf(timeChoices, 'with --anonymize: shift moves all times into the past; default: keep for copy, shift for slice'),
})

/** `given` has the values of these options on the command line. */
type MaskContext = Pick<CommandContext<typeof maskOptions>, 'given' | 'io'>

/** Returns undefined if nothing is to be masked. If two rules name the same field, the command line takes precedence over the file. */
export function readMaskingOptions({ given, io }: MaskContext): Masking | undefined {
  const rulesFile = given['mask-file'] === undefined ? undefined : readRulesFile(given['mask-file'], io)
  const rules = [
    ...(rulesFile?.rules ?? []),
    ...given.mask.map(ruleText => parseRule(maskRule, '--mask', ruleText)),
    ...given['mask-optional'].map(ruleText => ({ ...parseRule(maskRule, '--mask-optional', ruleText), isOptional: true })),
  ]
  const keepRules = [...(rulesFile?.keep ?? []), ...given.keep.map(ruleText => parseRule(keepRule, '--keep', ruleText))]
  const anonymize = given.anonymize || rulesFile?.anonymize === true
  const masksProposed = given['mask-proposed'] || rulesFile?.proposed === true
  const keepSafe = given['keep-safe'] || rulesFile?.keepSafe === true
  const { unmaskable, times } = given

  if (keepSafe && !anonymize) throw new UsageFailure('--keep-safe needs --anonymize')
  if (times === 'shift' && !anonymize)
    throw new UsageFailure('--times shift needs --anonymize: any unmasked time would reveal the shift')
  const masksAnything = anonymize || masksProposed || rules.length > 0
  if (!masksAnything) {
    if (keepRules.length > 0) throw new UsageFailure('--keep needs --anonymize: without it, nothing is masked')
    if (unmaskable !== undefined)
      throw new UsageFailure('--unmaskable needs --mask or --anonymize: without them, nothing is masked')
    return undefined
  }

  return {
    ...rulesFile,
    ...(keepSafe && { keepSafe }),
    ...(anonymize && { anonymize }),
    ...(masksProposed && { proposed: masksProposed }),
    ...(keepRules.length > 0 && { keep: keepRules }),
    ...(unmaskable && { unmaskable }),
    ...(times && { times }),
    rules,
  }
}

/**
 * Returns a function that takes the progress of a copy or a slice, and prints the values that `--keep-safe` leaves unmasked. It does so once,
 * at the start, so that the user can still stop the command.
 */
export function createSafeValuesPrinter(io: CommandIo): (progress: Pick<CopyProgress, 'keptValues'>) => void {
  let hasPrinted = false
  return ({ keptValues }) => {
    if (hasPrinted || keptValues === undefined) return
    hasPrinted = true
    for (const { topic, safeValues = [] } of keptValues) {
      io.printError(`${topic}: ${safeValuesCaution}. ${howToMaskInCli}`)
      for (const line of formatSafeValues(safeValues)) io.printError(`  ${withoutControls(line)}`)
    }
  }
}

/** Returns the advice that ends the report of `--anonymize`: how to keep fields that the application needs. */
export function suggestKeepSafe(options: Masking | undefined): string[] {
  if (options?.anonymize !== true) return []
  const advice = options.keepSafe === true ? '' : '--keep-safe for status, type and envelope metadata, or '
  return [`If your application depends on a masked field, add ${advice}--keep FIELD. brokerbench mask lists the candidates.`]
}

export const readMaskingSecret = (io: CommandIo, dataDirectory = defaultFolder(io)): string =>
  maskingSecret(maskingSecretFile(dataDirectory), name => io.environment(name))

/**
 * Returns a rule for each sampled field that looks private, with the kind of pseudonym (`as`) that suits it. If only some records have the
 * field, its rule is optional, because the next sample may not contain it.
 */
export const proposedRules = (topic: string, { fields, records: sampledRecords }: MaskProposal): MaskRule[] =>
  fields
    .filter(({ privateBecause }) => privateBecause !== null)
    .map(it => ({ topic, field: it.field, as: it.as, isOptional: it.records < sampledRecords }))

/**
 * Splits `orders:value.email=email` into the topic `orders` and the rest. The topic is optional, and a field's name may contain a colon
 * too. So the text before a colon is only a topic if `key`, `value` or `header` follows.
 */
const ruleWithTopic = /^(?:(?<topic>[\w.-]+):(?=key|value|headers?[.[]))?(?<rest>.*)$/s
/** Splits `value.email=email` at its last `=`. */
const fieldWithKind = /^(?<field>.*)=(?<as>[^=]*)$/s

/** Parses `[TOPIC:]FIELD[=KIND]`. A rule of `--keep` has no kind. */
function parseRule<Rule>(schema: z.ZodType<Rule>, option: string, ruleText: string): Rule {
  const { topic, rest = '' } = ruleWithTopic.exec(ruleText)?.groups ?? {}
  const kindMatch = option === '--keep' ? null : fieldWithKind.exec(rest)
  const { field = rest, as } = kindMatch?.groups ?? {}
  const { data, error } = schema.safeParse({ topic, field, ...(as !== undefined && { as }) }, { error: describeLimit })
  if (error === undefined) return data
  throw new UsageFailure(`${option} ${ruleText}: ${describeProblem(error)}`)
}

/** A rule without a topic applies to all of them. */
const spansTopics = (rules: readonly MaskRule[]): boolean =>
  rules.some(({ topic }) => topic === null || topic !== rules[0]?.topic)

function readRulesFile(path: string, io: CommandIo): Masking {
  const { version = 1, ...content } = readJsonObject(io, path) as { readonly version?: unknown }
  if (version !== 1 && version !== 2 && version !== 3 && version !== newestRulesVersion)
    throw new CommandFailure(
      `${path}: this release reads the versions 1 to ${newestRulesVersion}, but not ${JSON.stringify(version)}`,
    )
  const { data, error } = maskingRules.safeParse(content, { error: describeLimit })
  if (data === undefined) throw new CommandFailure(`${path}: ${describeProblem(error)}`)
  const neededVersion = findRulesVersion(data)
  if (version < neededVersion) {
    const newerFields = neededVersion === 2 ? 'anonymize, proposed, keep and domain' : 'keepSafe and names'
    throw new CommandFailure(`${path}: ${newerFields} need "version": ${neededVersion}`)
  }
  if (version === newestRulesVersion) return data
  // In version 1, all fields of the same kind shared their pseudonyms, so that topics could still be joined after masking. A file whose
  // rules span several topics keeps that behaviour. A file for one topic doesn't need it, because each run detects which fields have the
  // same values. Returning `version` turns the old behaviour on.
  const needsVersion1Pseudonyms = version === 1 && spansTopics(data.rules)
  // Versions 2 and 3 have the same pseudonyms.
  if (!needsVersion1Pseudonyms) return { ...data, version: 3 }
  io.printError(`Note: ${path} has version 1, so its fields of the same kind share their pseudonyms. Version 2 separates them.`)
  return { ...data, version }
}

/** Describes the first validation error of a rule or a rules file. A rule has the kind of its pseudonyms in the property `as`. */
function describeProblem({ issues: [issue] }: z.ZodError): string {
  const { path = [], message = '' } = issue ?? {}
  const entryPrefix = describeListEntry(path)
  const property = path.at(-1)
  if (property === 'as') return `${entryPrefix}the kind must be one of ${pseudonymKinds.join(', ')}`
  if (property === 'field') return `${entryPrefix}field ${message}`
  return typeof property === 'string' ? `${entryPrefix}${property}: ${message}` : `${entryPrefix}${message}`
}

/** Returns a prefix such as `rule 2: ` for a problem in one of the file's lists, and otherwise an empty one. */
function describeListEntry([list, index]: readonly PropertyKey[]): string {
  if (typeof index !== 'number') return ''
  if (list === 'keep') return `kept field ${index + 1}: `
  return list === 'names' ? `list of names ${index + 1}: ` : `rule ${index + 1}: `
}
