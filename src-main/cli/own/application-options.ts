// Parses the options of `brokerbench scenario` that adapt a scenario to the user's application: the guarantee to check, the names of the
// application's topics and group, and the records to give it. Mistakes are thrown as UsageFailure.
import { linkSyntax, parseLink, type ScenarioLink } from '../../chaos/scenarios/link-field.ts'
import { guarantees } from '../../chaos/scenarios/scenario.ts'
import { UsageFailure } from '../shell/failure.ts'
import { type FlagsOf, invalidFlagValue } from './parsed-flags.ts'

type OptionalTexts<Name extends string> = Record<Name, string | undefined>

export function parseApplicationOptions(flags: FlagsOf<'scenario'>) {
  return {
    guarantee: parseGuarantee(flags),
    link: parseLinkOption(flags),
    names: parseNames(flags),
    input: parseInputRecordOptions(flags),
    commands: { reset: flags.lastValue('reset'), result: flags.lastValue('result') },
  }
}

function parseGuarantee(flags: FlagsOf<'scenario'>): (typeof guarantees)[number] | undefined {
  const text = flags.lastValue('guarantee')
  if (text === undefined) return undefined
  const guarantee = guarantees.find(it => it === text)
  if (guarantee === undefined) throw invalidFlagValue('guarantee', `be ${guarantees.join(' or ')}`, text)
  return guarantee
}

/** `--link` names the field by which an output record is matched with its input record, such as `value.id=value.orderId`. */
function parseLinkOption(flags: FlagsOf<'scenario'>): ScenarioLink | undefined {
  const text = flags.lastValue('link')
  if (text === undefined) return undefined
  const link = parseLink(text)
  if (link === undefined) throw invalidFlagValue('link', `be ${linkSyntax}`, text)
  return link
}

/** Matches a valid topic name that does not start with an underscore. */
const applicationTopicName = /^(?!_|\.{1,2}$)[\w.-]{1,249}$/

/** Returns the application's input topic, output topic and consumer group. */
function parseNames(flags: FlagsOf<'scenario'>): OptionalTexts<'input' | 'output' | 'group'> {
  const names = { input: flags.lastValue('input'), output: flags.lastValue('output'), group: flags.lastValue('group') }
  for (const option of ['input', 'output'] as const) {
    const topic = names[option]
    if (topic !== undefined && !applicationTopicName.test(topic))
      throw invalidFlagValue(option, 'be a topic name that does not start with an underscore', topic)
  }
  // Without these options, the built-in scenarios use `orders` as their input and `payments` as their output.
  if ((names.input ?? 'orders') === (names.output ?? 'payments'))
    throw new UsageFailure('--input and --output must be different topics')
  return names
}

function parseInputRecordOptions(flags: FlagsOf<'scenario'>): OptionalTexts<'recordsFile' | 'subject' | 'registryUrl'> {
  const recordsFile = flags.lastValue('records')
  const subject = flags.lastValue('schema')
  const registryUrl = flags.lastValue('registry')
  if (registryUrl !== undefined && subject === undefined) throw new UsageFailure('--registry needs --schema SUBJECT')
  return { recordsFile, subject, registryUrl }
}
