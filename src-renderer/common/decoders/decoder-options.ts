// Builds the options of the decoder menu. A choice is a decoder such as `json`, or a chain of steps such as `base64>gunzip>json`.
import { texts } from '../texts.ts'
import { decodersInMenu, isValidChain, streamsLayouts } from '../../../src-main/contract/decoders.ts'
import type { CustomDecoderFile, LocalSchema } from '../../../src-main/contract/views/app.ts'
import { type DecoderChoice, decoderTitle } from './decoder-choice.ts'

/** Parses a decoder chain that the user typed. Returns undefined if the main process would reject it. */
export const parseTypedChain = (text: string): DecoderChoice | undefined =>
  isValidChain(text.trim()) ? (text.trim() as DecoderChoice) : undefined

export interface DecoderOption {
  readonly choice: DecoderChoice
  readonly label: string
  readonly hint: string
}
export interface DecoderGroup {
  readonly title: string
  readonly options: readonly DecoderOption[]
}

const commonChains = ['base64>json', 'gunzip>json', 'base64>gunzip>json', 'base64>protobuf', 'skip-5>avro'] as const
/** These chains first unwrap one of Kafka Streams' binary layouts, such as a windowed key. */
const streamsChains = [...Object.keys(streamsLayouts), 'windowed-1m', 'window-store-1m'].map(step => `${step}>auto` as const)
/** A schema folder can be large, so each group is limited. Typing narrows the list down. */
const optionsPerGroupMax = 100

export interface DecoderQuery {
  readonly schemas: readonly LocalSchema[]
  readonly custom?: readonly CustomDecoderFile[]
  /** The current choice. If it is a chain, it stays in the list until the user types another. */
  readonly choice: DecoderChoice
  /** Decoders that fit the bytes shown. They are listed first. */
  readonly suited: readonly string[]
  /** The text in the menu's search field. */
  readonly typed: string
}

/**
 * Lists the options other than Automatic: custom decoders, formats, local schemas and chains. Typed text that is a valid chain becomes an
 * option too.
 */
export function decoderGroups({ schemas, custom = [], choice, suited, typed }: DecoderQuery): DecoderGroup[] {
  const searchText = typed.trim().toLowerCase()
  const matches = ({ label, choice: name, hint }: DecoderOption) => `${label} ${name} ${hint}`.toLowerCase().includes(searchText)
  const suitedFirst = [...decodersInMenu].sort((a, b) => Number(suited.includes(b)) - Number(suited.includes(a)))
  const userChain = parseTypedChain(typed) ?? (choice.includes('>') ? choice : undefined)
  const chainNames = [
    ...new Set<DecoderChoice>([...(userChain === undefined ? [] : [userChain]), ...commonChains, ...streamsChains]),
  ]
  const groups: DecoderGroup[] = [
    { title: texts.decoders.custom, options: custom.map(customOption) },
    { title: texts.decoders.formats, options: suitedFirst.map(name => ({ choice: name, label: decoderTitle(name), hint: '' })) },
    { title: texts.decoders.schemas, options: schemas.map(schemaOption) },
    { title: texts.decoders.chains, options: chainNames.map(name => ({ choice: name, label: decoderTitle(name), hint: name })) },
  ]
  return groups
    .map(({ title, options }) => ({ title, options: options.filter(matches).slice(0, optionsPerGroupMax) }))
    .filter(({ options }) => options.length > 0)
}

const customOption = ({ name, path }: CustomDecoderFile): DecoderOption => ({
  choice: `custom:${name}`,
  label: name,
  hint: path.split(/[\\/]/).at(-1) ?? '',
})

const schemaOption = ({ name, type, file }: LocalSchema): DecoderOption => ({
  choice: `schema:${name}`,
  label: name,
  hint: `${{ AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON' }[type]} · ${file}`,
})
