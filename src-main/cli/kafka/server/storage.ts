// The `storage` command, the counterpart of `kafka-storage.sh`. `given` holds the command-line options that the user has passed.
import { formatDirectories, parseInitialControllers } from '../../../../broker-core/broker/cluster/format-directories.ts'
import { ConfigError, type BrokerConfig } from '../../../../broker-core/broker/config/broker-config.ts'
import { kraftFeature, metadataFeature, newClusterLevels } from '../../../../broker-core/broker/controller/feature-levels.ts'
import type { MetadataRecord } from '../../../../broker-core/broker/controller/metadata-records.ts'
import { metadataVersions } from '../../../../broker-core/broker/controller/metadata-version.ts'
import { scramArgument } from '../../../../broker-core/broker/security/scram-argument.ts'
import { LogDirectoryRefused } from '../../../../broker-core/broker/storage/directory/log-directory-port.ts'
import { uuidFromRandom } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import type { Env } from '../../../../broker-core/kafka/env/env.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { defineCommand, runAction, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { parseFeatureLevel, showDependencies, showMapping } from '../cluster/features.ts'
import { withAlias, flag, text, repeatableOption } from '../../shell/options.ts'
import { readServerConfig, storageInfo } from './storage-info.ts'

const options = {
  config: withAlias('c', text('FILE', 'server.properties of the node')),
  'cluster-id': withAlias('t', text('ID', 'with format: the cluster, the same on all nodes')),
  standalone: withAlias('s', flag('with format: make this controller the only initial voter of a new cluster')),
  'initial-controllers': withAlias('I', text('LIST', 'with format: the first voters as ID@HOST:PORT:DIRECTORY-ID,…')),
  'no-initial-controllers': withAlias('N', flag('with format: the node joins an existing cluster')),
  'ignore-formatted': withAlias('g', flag('with format: leave formatted directories as they are')),
  'add-scram': withAlias(
    'S',
    repeatableOption('CREDENTIAL', 'with format: an initial SCRAM credential, as SCRAM-SHA-256=[name=alice,password=…]'),
  ),
  'release-version': withAlias('r', text('VERSION', 'use the feature levels of this Kafka release, such as 4.1')),
  feature: withAlias('f', repeatableOption('NAME=LEVEL', 'the level of one feature; may be repeated')),
}

type StorageContext = CommandContext<typeof options>

export const storage = defineCommand({
  summary: 'Formats and inspects the log directories of a broker.',
  options,
  actions: {
    'random-uuid': 'print an id for a new cluster',
    format: 'prepare the directories',
    info: 'show to which cluster and node they belong',
    'version-mapping': 'show the levels of features that belong to a release',
    'feature-dependencies': 'show the dependencies of a feature level',
  },
  isLocal: true,
  examples: ['format --standalone -t 4L6g3nShT-eMCtK--X86sw -c config/server.properties'],
  run: context =>
    runAction(context, {
      'random-uuid': ({ io }) => io.write(`${newUuid()}\n`),
      format: () =>
        formatStorage(context).catch((error: unknown) => {
          throw error instanceof LogDirectoryRefused ? new CommandFailure(error.message) : error
        }),
      info: storageInfo,
      'version-mapping': showMapping,
      'feature-dependencies': showDependencies,
    }),
})

/** Returns a random id that does not begin with a dash, because it would look like an option when a script passes it on. */
function newUuid(): string {
  const { random } = nodeEnv()
  for (let attempt = 0; attempt < 100; attempt++) {
    const id = uuidFromRandom(random.bytes(16))
    if (!id.startsWith('-')) return id
  }
  throw new CommandFailure('the random numbers of this system do not change')
}

/** `storage format`. Directories that are already formatted are rejected unless `--ignore-formatted` is given. */
async function formatStorage(context: StorageContext): Promise<void> {
  const { given, io } = context
  const clusterId = given['cluster-id']
  if (clusterId === undefined) throw new UsageFailure('argument --cluster-id/-t is required')
  const config = readServerConfig(context)
  validateVoters(config, given)
  const env = nodeEnv()
  const hasInitialVoters = given.standalone || given['initial-controllers'] !== undefined
  const features = {
    release: given['release-version'],
    levels: parseFeatureLevels(given.feature, { isDynamic: !hasStaticVoters(config) }),
  }
  const alreadyFormatted = config.logDirectories.find(path => env.disk.exists(`${path}/meta.properties`))
  if (alreadyFormatted !== undefined && !given['ignore-formatted'])
    throw new CommandFailure(
      `Log directory ${alreadyFormatted} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    )
  const levels = newClusterLevels(features)
  const initialControllers = hasInitialVoters
    ? parseInitialControllers(
        given['initial-controllers'] ?? formatStandaloneVoter(config, env.random),
        getControllerListenerName(config),
      )
    : []
  const formattedPaths = formatDirectories(
    config,
    {
      clusterId,
      initialControllers,
      features,
      records: given['add-scram'].map(credential => parseScramCredential(credential, env)),
      ignoreFormatted: given['ignore-formatted'],
    },
    env,
  )
  if (formattedPaths.length === 0) return io.write('All of the log directories are already formatted.\n')
  await io.write(`Bootstrap metadata: ${formatBootstrapMetadata(levels)}\n`)
  const version = metadataVersions.find(it => it.level === levels.get(metadataFeature))?.name
  const metadataKind = hasInitialVoters ? 'dynamic metadata voter' : 'metadata'
  for (const path of formattedPaths) {
    // The first log directory holds the metadata log.
    const kind = path === config.logDirectories[0] ? metadataKind : 'data'
    await io.write(`Formatting ${kind} directory ${path} with ${metadataFeature} ${version}.\n`)
  }
}

function parseScramCredential(credential: string, env: Env): MetadataRecord {
  try {
    return scramArgument(credential, env)
  } catch (error) {
    throw error instanceof ConfigError ? new CommandFailure(error.message) : error
  }
}

const hasStaticVoters = ({ given: properties }: BrokerConfig): boolean =>
  (properties.get('controller.quorum.voters') ?? '').trim() !== ''
const getControllerListenerName = ({ controllerListener }: BrokerConfig): string => controllerListener?.name ?? 'CONTROLLER'

function validateVoters(config: BrokerConfig, given: StorageContext['given']): void {
  const {
    standalone: isStandalone,
    'initial-controllers': initialControllers,
    'no-initial-controllers': joinsExistingCluster,
  } = given
  if ([isStandalone, initialControllers !== undefined, joinsExistingCluster].filter(Boolean).length > 1)
    throw new UsageFailure('only one of --standalone, --initial-controllers and --no-initial-controllers is possible')
  if (hasStaticVoters(config)) {
    if (isStandalone || initialControllers !== undefined)
      throw new CommandFailure(
        'You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. If you want to use dynamic quorum, please remove controller.quorum.voters and specify controller.quorum.bootstrap.servers instead.',
      )
  } else if (
    config.controllerListener !== undefined &&
    !isStandalone &&
    initialControllers === undefined &&
    !joinsExistingCluster
  )
    throw new CommandFailure(
      'Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, --initial-controllers, or --no-initial-controllers.',
    )
}

/** Returns the value for `--initial-controllers` that makes this node the only voter. */
function formatStandaloneVoter(
  { controllerListener, nodeId }: BrokerConfig,
  random: { bytes(count: number): Uint8Array },
): string {
  if (controllerListener === undefined) throw new CommandFailure('You can only use --standalone on a controller.')
  const { host, port, advertisedPort = port } = controllerListener
  return `${nodeId}@${host}:${advertisedPort}:${uuidFromRandom(random.bytes(16))}`
}

/** Parses `--feature`. kraft.version is left out, since it is implied: 1 for a dynamic quorum, and 0 for a static one. It must match. */
function parseFeatureLevels(features: readonly string[], { isDynamic }: { readonly isDynamic: boolean }): Map<string, number> {
  const levels = new Map(features.map(parseFeatureLevel))
  const kraftLevel = levels.get(kraftFeature)
  if (kraftLevel !== undefined && kraftLevel !== Number(isDynamic))
    throw new CommandFailure(
      `Cannot set ${kraftFeature} to ${kraftLevel} ${isDynamic ? 'without' : 'with'} controller.quorum.voters: leave it out`,
    )
  levels.delete(kraftFeature)
  return levels
}

/** Formats the bootstrap metadata like Kafka, but omits the SCRAM records. */
function formatBootstrapMetadata(levels: ReadonlyMap<string, number>): string {
  const others = [...levels].filter(([name]) => name !== metadataFeature).sort(([a], [b]) => (a < b ? -1 : 1))
  const metadataLevel = levels.get(metadataFeature) ?? 0
  const records = [[metadataFeature, metadataLevel] as const, ...others].map(
    ([name, level]) => `ApiMessageAndVersion(FeatureLevelRecord(name='${name}', featureLevel=${level}) at version 0)`,
  )
  return `BootstrapMetadata(records=[${records.join(', ')}], metadataVersionLevel=${metadataLevel}, source=format command)`
}
