// Parses the arguments of the `configs` command, which are those of `kafka-configs.sh`.
import { UsageFailure } from '../../shell/failure.ts'

const entityTypes = ['topics', 'clients', 'users', 'brokers', 'ips', 'client-metrics', 'groups', 'broker-loggers'] as const
export type EntityType = (typeof entityTypes)[number]

/** The owner of settings: a topic, a broker, a user and so on. */
export interface Entity {
  readonly type: EntityType
  /** Null means the default for all; undefined means every existing one. */
  readonly name: string | null | undefined
}

/** `--topic orders` is short for `--entity-type topics --entity-name orders`. */
const typesByNameOption: Readonly<Record<string, EntityType>> = {
  topic: 'topics',
  client: 'clients',
  user: 'users',
  broker: 'brokers',
  'broker-logger': 'broker-loggers',
  ip: 'ips',
  group: 'groups',
  'client-metrics': 'client-metrics',
}
/** `--user-defaults` is short for `--entity-type users --entity-default`. */
const typesByDefaultOption: Readonly<Record<string, EntityType>> = {
  'client-defaults': 'clients',
  'user-defaults': 'users',
  'broker-defaults': 'brokers',
  'ip-defaults': 'ips',
}

/** Parses the raw arguments, because the order of types and names on the command line matters. */
export function parseEntities(args: readonly string[]): readonly Entity[] {
  const types: EntityType[] = []
  const names: (string | null)[] = []
  const shorthandEntities: Entity[] = []
  for (const { option, value } of listOptions(args)) {
    const shortType = Object.hasOwn(typesByNameOption, option) ? typesByNameOption[option] : undefined
    const defaultType = Object.hasOwn(typesByDefaultOption, option) ? typesByDefaultOption[option] : undefined
    if (option === 'entity-type') types.push(parseEntityType(value))
    else if (option === 'entity-name') names.push(value)
    else if (option === 'entity-default') names.push(null)
    else if (shortType !== undefined) shorthandEntities.push({ type: shortType, name: value })
    else if (defaultType !== undefined) shorthandEntities.push({ type: defaultType, name: null })
  }
  // The nth `--entity-type` belongs to the nth `--entity-name` or `--entity-default`.
  const entities = [...types.map((type, index) => ({ type, name: names[index] })), ...shorthandEntities]
  if (entities.length === 0) throw new UsageFailure('At least one entity type must be specified')
  const isUserAndClient =
    entities.length === 2 && entities.some(it => it.type === 'users') && entities.some(it => it.type === 'clients')
  if (entities.length > 1 && !isUserAndClient) throw new UsageFailure('Only users and clients may be specified together')
  // In a pair, the user comes before the client.
  return [...entities].sort((a, b) => Number(a.type === 'clients') - Number(b.type === 'clients'))
}

/** Matches `--option` or `--option=value`, with one or two dashes. */
const optionPattern = /^--?([^=]+)(=([^]*))?$/

/** Yields each option with the value after its `=`, or else with the next argument. */
function* listOptions(args: readonly string[]): Generator<{ readonly option: string; readonly value: string }> {
  for (const [index, word] of args.entries()) {
    const [, option, , value] = optionPattern.exec(word) ?? []
    if (option !== undefined) yield { option, value: value ?? args[index + 1] ?? '' }
  }
}

function parseEntityType(input: string): EntityType {
  const found = entityTypes.find(type => type === input)
  if (found === undefined)
    throw new UsageFailure(`Invalid entity type ${input}, the entity type must be one of ${entityTypes.join(', ')}`)
  return found
}

const commaOutsideBrackets = /,(?=[^\]]*(?:\[|$))/
const nameAndValue = /^\s*([^=]+?)\s*=([^]*)$/
const bracketedValue = /^\[([^]*)\]$/

/** Parses `a=1,b=[2,3]`. Brackets enclose values with commas. */
export function parseConfigPairs(input: string): readonly (readonly [name: string, value: string])[] {
  const parts = input.split(commaOutsideBrackets).filter(part => part.trim() !== '')
  return parts.map(part => {
    const [, name, value] = nameAndValue.exec(part) ?? []
    if (name === undefined || value === undefined)
      throw new UsageFailure(
        'Invalid entity config: all configs to be added must be in the format "key=val" or "key=[val1,val2]" to group values which contain commas.',
      )
    return [name, value.trim().replace(bracketedValue, '$1')]
  })
}
