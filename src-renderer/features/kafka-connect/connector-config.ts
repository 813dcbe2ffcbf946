import { quoteNumbers } from '../../../src-main/shared/json/json-scanner.ts'
import { hiddenSecret } from '../../../src-main/shared/connector-secrets.ts'
import { isObject } from '../../../src-main/shared/json/is-object.ts'
import { parseJavaProperties } from '../../../src-main/shared/text/java-properties.ts'
import type { ConnectorConfig, ConnectorField } from '../../../src-main/contract/views/connect.ts'
import { plainSetting } from '../../common/configs/typed-setting.ts'
import { groupedBy } from '../../common/grouped-by.ts'
import { texts } from './texts.ts'

const words = texts.editor

const identityFields = ['name', 'connector.class']

/** Formats a config as the JSON that the Connect REST API accepts for updating a connector. */
export function formatConnectorConfig(config: ConnectorConfig): string {
  const names = [
    ...identityFields.filter(name => name in config),
    ...Object.keys(config)
      .filter(name => !identityFields.includes(name))
      .sort(),
  ]
  return JSON.stringify(Object.fromEntries(names.map(name => [name, config[name]])), null, 2)
}

const initialStates = ['RUNNING', 'PAUSED', 'STOPPED'] as const
export type InitialState = (typeof initialStates)[number]

/** Formats a config as the JSON that the Connect REST API accepts for creating a connector with an initial state. */
export const formatNewConnector = ({ name, ...config }: ConnectorConfig, initialState: InitialState): string =>
  JSON.stringify({ name, initial_state: initialState, config }, null, 2)

type ParsedConfig = { readonly config: ConnectorConfig; readonly initialState?: InitialState } | { readonly problem: string }

/** Parses the three common formats of a connector config: flat JSON, JSON with `name` and `config`, and Java properties. */
export function parseConnectorConfig(pasted: string): ParsedConfig {
  const text = /^\s*```\w*\r?\n([\s\S]*)```\s*$/.exec(pasted)?.[1] ?? pasted
  const json = text.replace(/^(?:\s*(?:#|\/\/).*\r?\n)*\s*/, '')
  if (!/^[{[]/.test(json)) return parsePropertiesConfig(text)
  try {
    // Parse the unmodified text first, so that syntax errors report the right position.
    if (!isObject(JSON.parse(json))) return { problem: words.notObject }
    // Config values are strings, so `1.10` and long numbers must stay as written.
    return parseJsonConfig(JSON.parse(quoteNumbers(json)) as Record<string, unknown>)
  } catch (error) {
    return { problem: words.notJson((error as Error).message) }
  }
}

function parseJsonConfig(whole: Record<string, unknown>): ParsedConfig {
  // The worker adds `tasks` and `type` when it describes a connector.
  const { name, config, initial_state: state, tasks: _tasks, type: _type, ...others } = whole
  const { initial_state: _state, ...flat } = whole
  const [stray] = Object.keys(others)
  if (isObject(config) && stray !== undefined) return { problem: words.outsideConfig(stray) }
  const read = toFlatConfig(isObject(config) ? { name, ...config } : flat)
  if ('problem' in read || state === undefined || state === null) return read
  const initialState = initialStates.find(it => typeof state === 'string' && it === state.toUpperCase())
  return initialState === undefined ? { problem: words.unknownState } : { ...read, initialState }
}

function toFlatConfig(settings: object): ParsedConfig {
  const entries = Object.entries(settings).filter(([, value]) => value !== null && value !== undefined)
  const nested = entries.find(([, value]) => typeof value === 'object')
  if (nested !== undefined) return { problem: words.notFlat(nested[0]) }
  return { config: Object.fromEntries(entries.map(([name, value]) => [name, String(value)])) }
}

/** Matches lines that mean something different in YAML than in properties: nesting, lists, quotes, blocks and trailing comments. */
const yamlLine = /^(?:---|[ \t]*- .*|[ \t]*[\w.-]+:(?:[ \t]*|[ \t]+["'|>[].*|[ \t].*[ \t]#.*))$/m

/** Java parses any text as properties, so input that is clearly in another format is rejected here. */
function parsePropertiesConfig(text: string): ParsedConfig {
  if (yamlLine.test(text.replace(/\\\r?\n/g, ''))) return { problem: words.yaml }
  const properties = parseJavaProperties(text)
  const odd = [...properties.keys()].find(name => /["'`{}]|^(?:-|\/[/*]|curl$)/.test(name))
  return odd === undefined ? { config: Object.fromEntries(properties) } : { problem: words.notSetting(odd) }
}

/** Converts values such as `30 s` and `1 MiB` to plain numbers in numeric fields. */
export function normalizeNumericFields(config: ConnectorConfig, fields: readonly ConnectorField[]): ConnectorConfig {
  const numbers = new Set(fields.filter(isNumberField).map(({ name }) => name))
  const plain = (name: string, value: string) => (numbers.has(name) && value !== hiddenSecret ? plainSetting(name, value) : value)
  return Object.fromEntries(Object.entries(config).map(([name, value]) => [name, plain(name, value)]))
}

export const isNumberField = ({ type }: ConnectorField): boolean => type === 'INT' || type === 'LONG'

export const listChangedSettings = (before: ConnectorConfig, after: ConnectorConfig): string[] =>
  Object.keys({ ...before, ...after }).filter(name => before[name] !== after[name])

export interface ConfigFieldFilter {
  /** Settings that have or had a value. They stay visible when cleared. */
  readonly touched: ReadonlySet<string>
  readonly find: string
  readonly showsAll: boolean
}

/** Groups the form's fields, starting with the plugin's own. Settings that the worker does not describe come last. */
export function groupFields(fields: readonly ConnectorField[], choice: ConfigFieldFilter): [string, ConnectorField[]][] {
  const known = new Set(fields.map(({ name }) => name))
  const all = [
    ...fields.filter(({ group }) => group === null),
    ...fields.filter(({ group }) => group !== null),
    ...[...choice.touched].filter(name => !known.has(name)).map(createUnknownField),
  ]
  const shown = all.filter(it => !identityFields.includes(it.name) && isShown(it, choice))
  return [...groupedBy(shown, field => field.group ?? words.ownGroup)]
}

function isShown(field: ConnectorField, { touched, find, showsAll }: ConfigFieldFilter): boolean {
  if (field.errors.length > 0) return true
  if (find.trim() !== '') return field.name.toLowerCase().includes(find.trim().toLowerCase())
  // A required setting that is missing but has no error is filled in by the worker.
  return touched.has(field.name) || (field.isVisible && (showsAll || (field.isImportant && !field.isRequired)))
}

const createUnknownField = (name: string): ConnectorField => ({
  name,
  type: 'STRING',
  group: words.otherGroup,
  defaultValue: null,
  documentation: '',
  recommended: [],
  errors: [],
  isRequired: false,
  isImportant: false,
  isVisible: true,
})

/** The config that sends a sink's unreadable records to a dead-letter topic. The worker creates it, by default with three replicas. */
export const buildDeadLetterConfig = (connector: string, config: ConnectorConfig, brokers: number): ConnectorConfig => ({
  'errors.tolerance': 'all',
  'errors.deadletterqueue.topic.name':
    config['errors.deadletterqueue.topic.name'] || `${connector.replace(/[^\w.-]+/g, '-').slice(0, 240)}-failed`,
  'errors.deadletterqueue.context.headers.enable': 'true',
  ...(brokers < 3 ? { 'errors.deadletterqueue.topic.replication.factor': String(brokers) } : {}),
})
