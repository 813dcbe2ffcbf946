// The equivalent of kafka-features.sh. `context.given` holds the options that were given on the command line.
import { describeFeatures } from '../../../../broker-core/client/admin/cluster.ts'
import { KafkaClientError, throwOnError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import {
  metadataFeature,
  newClusterLevels,
  supportedFeatures,
  requiredMetadataLevel,
} from '../../../../broker-core/broker/controller/feature-levels.ts'
import { metadataVersionNamed, metadataVersions } from '../../../../broker-core/broker/controller/metadata-version.ts'
import { updateFeatures } from '../../../../broker-core/kafka/protocol/messages/57-update-features.ts'
import { defineCommand, runAction, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, text, repeatableOption, integer } from '../../shell/options.ts'

const options = {
  feature: repeatableOption('NAME=LEVEL', 'a feature with its new level; with disable only its name'),
  'release-version': text('VERSION', 'use the feature levels of this Kafka release, such as 4.1'),
  metadata: text('VERSION', 'the level of metadata.version, by its name'),
  unsafe: flag('with downgrade and disable: allow the loss of metadata'),
  'dry-run': flag('only validate the change'),
  'node-id': integer('ID', 'with describe: the broker to query'),
}

type Context = CommandContext<typeof options>

/** Kafka's codes for the direction of a change. */
const upgradeTypes = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const

export const features = defineCommand({
  summary: 'Shows, raises and lowers the features that a cluster uses.',
  options,
  actions: {
    describe: 'show the features and their levels',
    upgrade: 'raise levels',
    downgrade: 'lower levels',
    disable: 'set features to level 0',
    'version-mapping': 'show the levels that belong to a release',
    'feature-dependencies': 'show the dependencies of a feature level',
  },
  examples: ['describe'],
  run: context =>
    runAction(context, {
      describe,
      upgrade: it => changeLevels(it, 'upgrade'),
      downgrade: it => changeLevels(it, 'downgrade'),
      disable: it => changeLevels(it, 'disable'),
      'version-mapping': showMapping,
      'feature-dependencies': showDependencies,
    }),
})

/** The levels of metadata.version have names, such as `4.1-IV1`. All other levels are shown as numbers. */
const formatLevel = (feature: string, level: number): string =>
  (feature === metadataFeature ? metadataVersions.find(it => it.level === level)?.name : undefined) ?? String(level)

async function describe(context: Context): Promise<void> {
  const nodeId = context.given['node-id']
  const client = await context.connect()
  const { supported, finalized, finalizedEpoch } = await describeFeatures(
    client,
    nodeId === undefined ? { to: 'any' } : { to: 'broker', nodeId },
  )
  const rows = [...supported].map(([name, { min, max }]) => ({ name, min, max, finalized: finalized.get(name) ?? 0 }))
  rows.sort((a, b) => (a.name < b.name ? -1 : 1))
  if (context.given.json) return context.io.write(`${JSON.stringify({ epoch: finalizedEpoch, features: rows }, null, 2)}\n`)
  const lines = rows.map(({ name, min, max, finalized: level }) =>
    [
      `Feature: ${name}`.padEnd(50),
      `SupportedMinVersion: ${formatLevel(name, min)}`.padEnd(37),
      `SupportedMaxVersion: ${formatLevel(name, max)}`.padEnd(37),
      `FinalizedVersionLevel: ${formatLevel(name, level)}`.padEnd(39),
      `Epoch: ${finalizedEpoch < 0 ? '-' : finalizedEpoch}\n`,
    ].join(' '),
  )
  await context.io.write(lines.join(''))
}

type Direction = 'upgrade' | 'downgrade' | 'disable'
const participles = { upgrade: 'upgraded', downgrade: 'downgraded', disable: 'disabled' } as const

async function changeLevels(context: Context, direction: Direction): Promise<void> {
  const { given, io } = context
  const levels = [...parseRequestedLevels(given, direction)].sort(([a], [b]) => (a < b ? -1 : 1))
  if (levels.length === 0) throw new UsageFailure(`You must specify at least one feature to ${direction}`)
  const client = await context.connect()
  const toLevelText = (level: number) => (direction === 'disable' ? '' : ` to ${level}`)
  const downgradeType = given.unsafe ? upgradeTypes.unsafeDowngrade : upgradeTypes.safeDowngrade
  const upgradeType = direction === 'upgrade' ? upgradeTypes.upgrade : downgradeType
  try {
    await sendUpdateFeatures(client, levels, upgradeType, given['dry-run'])
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error
    for (const [name, level] of levels) io.printError(`Could not ${direction} ${name}${toLevelText(level)}. ${error.detail}`)
    throw new CommandFailure(`${levels.length} out of ${levels.length} operation(s) failed.`)
  }
  const verb = given['dry-run'] ? 'can be' : 'was'
  await io.write(levels.map(([name, level]) => `${name} ${verb} ${participles[direction]}${toLevelText(level)}.\n`).join(''))
}

async function sendUpdateFeatures(
  client: KafkaClient,
  levels: readonly (readonly [string, number])[],
  upgradeType: number,
  validateOnly: boolean,
) {
  const featureUpdates = levels.map(([feature, maxVersionLevel]) => ({
    feature,
    maxVersionLevel,
    allowDowngrade: false,
    upgradeType,
  }))
  // `zero` is a request with a default in every field. Version 1 replaces `allowDowngrade` with `upgradeType`.
  const body = { ...updateFeatures.request.zero, featureUpdates, validateOnly }
  const reply = await client.send(updateFeatures, body, { to: 'controller' }, { versionMin: 1 })
  throwOnError(reply.errorCode, { api: updateFeatures.name }, reply.errorMessage)
  for (const it of reply.results) throwOnError(it.errorCode, { api: updateFeatures.name }, it.errorMessage)
}

function parseRequestedLevels(given: Context['given'], direction: Direction): ReadonlyMap<string, number> {
  const { feature, metadata, 'release-version': release } = given
  if (direction === 'disable') return new Map(feature.map(name => [name, 0]))
  if (release !== undefined) {
    if (metadata !== undefined || feature.length > 0)
      throw new UsageFailure('Can not specify `release-version` with other feature flags.')
    return getReleaseLevels(release)
  }
  const levels = new Map(feature.map(parseFeatureLevel))
  if (metadata !== undefined) levels.set(metadataFeature, parseMetadataLevel(metadata))
  return levels
}

export function parseFeatureLevel(input: string): readonly [string, number] {
  const [, name, level] = /^([^=]+)=(\d+)$/.exec(input) ?? []
  if (name === undefined)
    throw new UsageFailure(`Can't parse feature=level string ${input}: expected a value like transaction.version=2`)
  return [name.trim(), Number(level)]
}

function parseMetadataLevel(name: string): number {
  const found = metadataVersionNamed(name)
  if (found !== undefined) return found.level
  throw new UsageFailure(
    `Unknown metadata.version '${name}'. Supported metadata.version are ${metadataVersions.map(it => it.name).join(', ')}`,
  )
}

/** In the same order as Kafka prints them. */
const releaseFeatureNames = [
  'metadata.version',
  'kraft.version',
  'transaction.version',
  'group.version',
  'eligible.leader.replicas.version',
  'share.version',
  'streams.version',
]

function getReleaseLevels(release: string): ReadonlyMap<string, number> {
  const levels = newClusterLevels({ levels: new Map([[metadataFeature, parseMetadataLevel(release)]]) })
  // kraft.version 1 belongs to 3.9 and all later releases.
  const kraft = parseMetadataLevel(release) >= parseMetadataLevel('3.9') ? 1 : 0
  return new Map(releaseFeatureNames.map(name => [name, name === 'kraft.version' ? kraft : (levels.get(name) ?? 0)]))
}

/** The context of the actions that need no cluster. The `storage` command offers them too. */
type OfflineContext = Pick<Context, 'io'> & {
  readonly given: Pick<Context['given'], 'feature' | 'release-version' | 'json'>
}

/** Prints the feature levels of a Kafka release, by default the newest one. */
export async function showMapping({ given, io }: OfflineContext): Promise<void> {
  const levels = getReleaseLevels(given['release-version'] ?? metadataVersions.at(-1)?.name ?? '')
  if (given.json) return io.write(`${JSON.stringify(Object.fromEntries(levels), null, 2)}\n`)
  const lines = [...levels].map(
    ([name, level]) => `${name}=${level}${name === metadataFeature ? ` (${formatLevel(name, level)})` : ''}\n`,
  )
  await io.write(lines.join(''))
}

/** Prints the metadata.version that each given feature level requires. */
export async function showDependencies({ given, io }: OfflineContext): Promise<void> {
  if (given.feature.length === 0) throw new UsageFailure('argument --feature is required')
  for (const [name, level] of given.feature.map(parseFeatureLevel)) {
    const range = supportedFeatures.get(name)
    if (range === undefined) throw new CommandFailure(`Unknown feature: ${name}`)
    if (level < range.min || level > range.max) throw new CommandFailure(`Feature level ${level} is not known for ${name}`)
    const requiredLevel = requiredMetadataLevel(name, level)
    const text =
      requiredLevel === undefined
        ? 'has no dependencies.'
        : `requires:\n    ${metadataFeature}=${requiredLevel} (${formatLevel(metadataFeature, requiredLevel)})`
    await io.write(`${name}=${level} ${text}\n`)
  }
}
