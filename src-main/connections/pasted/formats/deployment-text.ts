// Kubernetes manifests, Helm values and Compose files wrap an application's settings in structures of their own. This module
// receives a document as flat settings with dotted names, and removes that wrapping:
// - A container's variable: `env.0.name=KAFKA_USER` and `env.0.value=alice` become `KAFKA_USER=alice`.
// - An entry of a Secret or ConfigMap: `data.password=czNjcmV0` in a Secret becomes `password=s3cret`.
// - An embedded file: `data.application.properties` is replaced with the settings in its value.
// Each container, resource and file gets its own `section`, a unique label that keeps its settings apart from those of the others.
import { isInProfile, type Setting, type SettingsText } from '../connection-draft.ts'
import { unresolvedValue } from './yaml-text.ts'

type ReadText = (text: string) => Promise<SettingsText>

/** One YAML or JSON document of the pasted text. */
interface Manifest {
  /** Distinguishes the document from the text's other documents. */
  readonly documentNumber: number
  /** The `kind` of a Kubernetes resource. */
  readonly kind: string | undefined
  /** The `metadata.name` of a Kubernetes resource, or else empty. */
  readonly title: string
}

/** Unwraps the variables and the embedded files in one document. `readText` reads such a file. */
export async function readManifest(
  settings: readonly Setting[],
  documentNumber: number,
  readText: ReadText,
): Promise<readonly Setting[]> {
  const findValue = (name: string) => settings.find(it => it.name === name)?.value
  const manifest = { documentNumber, kind: findValue('kind'), title: findValue('metadata.name') ?? '' }
  const withPlainVariables = unwrapVariables(settings, manifest)
  const entries = withPlainVariables.map(setting => unwrapDataEntry(setting, manifest))
  const expanded = await Promise.all(entries.map(entry => expandEmbeddedFile(entry, manifest, readText)))
  return expanded.flat()
}

interface DataEntry {
  readonly setting: Setting
  readonly wasBase64: boolean
}

const dataField = /^(?<field>data|stringData)\.(?<key>.+)$/
const base64 = /^[\w+/=\s-]*$/

/** Gives an entry of a Secret or ConfigMap its plain name and value. Other settings stay as they are. */
function unwrapDataEntry(setting: Setting, { kind, title, documentNumber }: Manifest): DataEntry {
  const { field, key } = dataField.exec(setting.name)?.groups ?? {}
  const isSecretOrConfigMap = kind === 'Secret' || kind === 'ConfigMap'
  if (!isSecretOrConfigMap || key === undefined) return { setting, wasBase64: false }
  const wasBase64 = kind === 'Secret' && field === 'data' && base64.test(setting.value)
  const value = wasBase64 ? Buffer.from(setting.value, 'base64').toString('utf8') : setting.value
  // `isVerbatim` means that a `$name` in the value is not a reference to a variable.
  return { setting: { ...setting, name: key, value, section: `${title} ${documentNumber}`, isVerbatim: true }, wasBase64 }
}

const configFileName = /\.(?:properties|ya?ml|json|env|conf|cfg|ini)$/

/** Replaces an entry such as `application.properties` with the settings in its value. */
async function expandEmbeddedFile(
  { setting, wasBase64 }: DataEntry,
  { documentNumber }: Manifest,
  readText: ReadText,
): Promise<Setting[]> {
  const { name: fileName, value: content, line: fileLine = 1 } = setting
  if (!configFileName.test(fileName) || !content.includes('\n')) return [setting]
  // In a file such as `kafka.properties`, every name is treated as if it had the prefix `kafka`.
  const defaults = /^kafka\./i.test(fileName) ? { impliedPrefix: 'kafka' } : {}
  const { settings } = await readText(content)
  return settings.map(innerSetting => {
    const { section = '', line = 1 } = innerSetting
    return {
      ...defaults,
      ...innerSetting,
      // A Spring profile or ini section keeps its label. All other settings get one that is unique to this file.
      section: isInProfile(innerSetting) ? section : `${fileName}${section} ${documentNumber}`,
      // The lines of a Base64 value do not exist in the pasted text, so its settings get the line of the entry.
      line: wasBase64 ? fileLine : fileLine + line,
    }
  })
}

/** An environment variable of a container. */
interface Variable {
  /** Has the plain name of the variable. */
  readonly setting: Setting
  /** The path of the container, such as `services.billing`. */
  readonly containerPath: string
  /** Equal for the variables of one container. */
  readonly containerId: string
}

/**
 * A *listed* variable is an item of a list, and is spread over several settings: `env.0.name`, and either `env.0.value` or a reference
 * such as `env.0.valueFrom.secretKeyRef.key`. This describes one of those settings.
 */
interface ItemField {
  readonly setting: Setting
  readonly containerPath: string
  /**
   * Equal for the fields of one item. In YAML, items differ in the index in their names. In JSON, the names have no index (`env.name`),
   * and each item has its own section instead. So the id combines the section and the name.
   */
  readonly itemId: string
  /** `name`, `value` or `valueFrom`. */
  readonly field: string
}

/**
 * Turns the variables of each container into settings with their plain names, in a section of their own. Kubernetes has listed variables.
 * Compose and Helm have *mapped* ones, which are written as `NAME: value`. All other settings stay as they are.
 */
function unwrapVariables(settings: readonly Setting[], manifest: Manifest): Setting[] {
  const moveToContainerSection = createSectionAssigner(manifest)
  const itemFields = settings.map(parseItemField)
  const variableNames = findVariableNames(itemFields.filter(it => it !== undefined))
  return settings.flatMap((setting, index) => {
    const itemField = itemFields[index]
    const variableName = itemField && variableNames.get(itemField.itemId)
    const belongsToListedVariable = itemField !== undefined && variableName !== undefined
    if (belongsToListedVariable) {
      // The settings of an item must result in a single variable. It replaces the first setting of the value, and the others are dropped.
      if (!isFirstValueField(itemField, itemFields[index - 1])) return []
      return [moveToContainerSection(toListedVariable(itemField, variableName))]
    }
    const mappedVariable = parseMappedVariable(setting)
    return mappedVariable === undefined ? [setting] : [moveToContainerSection(mappedVariable)]
  })
}

/** True for `value`, and for the first of the settings below `valueFrom`, such as `secretKeyRef.name` before `secretKeyRef.key`. */
function isFirstValueField({ itemId, field }: ItemField, previous: ItemField | undefined): boolean {
  const continuesPreviousField = previous?.itemId === itemId && previous.field === field
  return field !== 'name' && !continuesPreviousField
}

/** Returns a function that puts a variable into the section of its container. The numbers in a section's label only make it unique. */
function createSectionAssigner({ title, documentNumber }: Manifest): (variable: Variable) => Setting {
  const sectionsByContainer = new Map<string, string>()
  return ({ setting, containerPath, containerId }) => {
    const label = title === '' ? findLastName(containerPath) : title
    const section = sectionsByContainer.get(containerId) ?? `${label} ${documentNumber} ${sectionsByContainer.size}`
    sectionsByContainer.set(containerId, section)
    return { ...setting, section, isContainer: true }
  }
}

/** Returns the last part of a path that is not a list index. */
const findLastName = (path: string): string => path.split('.').findLast(part => /\D/.test(part)) ?? ''

/** Longer names are truncated before a pattern is matched, because the patterns would be slow on them. */
const nameCharactersMax = 500

// The patterns for the parts of a name such as `containers.0.env.1.valueFrom.secretKeyRef.key`.
/** `containers.0.` in the example. It is optional and as short as possible, so that it does not swallow the name of the list. */
const containerPrefix = String.raw`(?:(?<containerPath>.*?)\.)??`
/** `env.1` in the example. Other lists are `extraEnvVars` and `secrets`. In JSON, there is no index. */
const itemOfVariableList = String.raw`\w*(?:[eE]nv|[sS]ecrets)\w*(?:\.\d+)?`
/** An item of any other list is recognized by its index alone. */
const itemIndex = String.raw`\d+`
/** In the example, the field is `valueFrom`, and the subfield is `.secretKeyRef.key`. */
const fieldAndSubfield = String.raw`(?<field>name|value|valueFrom)(?<subfield>\..*)?`
const itemFieldName = new RegExp(String.raw`^${containerPrefix}(?:${itemOfVariableList}|${itemIndex})\.${fieldAndSubfield}$`)

function parseItemField(setting: Setting): ItemField | undefined {
  const { name, section = '' } = setting
  const { containerPath = '', field, subfield = '' } = itemFieldName.exec(name.slice(0, nameCharactersMax))?.groups ?? {}
  if (field === undefined) return undefined
  // A variable's name is a plain string, so `name.first` must belong to some other list.
  if (field === 'name' && subfield !== '') return undefined
  const itemPath = name.slice(0, name.length - field.length - subfield.length)
  return { setting, containerPath, field, itemId: `${section} ${itemPath}` }
}

/** Returns the names by item id, for the items that have both a name and a value. */
function findVariableNames(fields: readonly ItemField[]): Map<string, string> {
  const itemsWithValue = new Set(fields.filter(it => it.field !== 'name').map(it => it.itemId))
  const nameFields = fields.filter(it => it.field === 'name' && itemsWithValue.has(it.itemId))
  return new Map(nameFields.map(it => [it.itemId, it.setting.value]))
}

/** Creates the variable for a `value` or `valueFrom` field. `valueFrom` refers to a value outside the text, so it gets a placeholder. */
function toListedVariable({ setting, containerPath }: ItemField, name: string): Variable {
  const value = setting.name.endsWith('.value') ? setting.value : unresolvedValue
  // In JSON, the items of the list in the section `spec 1` have the sections `spec 1 2`, `spec 1 3` and so on. Without the last number,
  // they all get the same container id.
  const listSection = setting.section?.replace(/ \d+$/, '')
  return { setting: { ...setting, name, value }, containerPath, containerId: `${listSection} ${containerPath}` }
}

const composeVariable = /^(?<containerPath>services\.[^.]+)\.environment\.(?<name>.+)$/
/** A name such as `app.extraEnv.KAFKA_USER`. Outside of Compose, only the capitals show that it is a variable. */
const helmVariable = /^(?:(?<containerPath>.*)\.)?\w*[eE]nv\w*\.(?<name>[A-Z][A-Z0-9_]*)$/

/** Returns the variable if the setting is a mapped one, such as `services.billing.environment.KAFKA_USER`. */
function parseMappedVariable(setting: Setting): Variable | undefined {
  const fullName = setting.name.slice(0, nameCharactersMax)
  const { containerPath = '', name } = (composeVariable.exec(fullName) ?? helmVariable.exec(fullName))?.groups ?? {}
  if (name === undefined) return undefined
  return { setting: { ...unescapeDollars(setting), name }, containerPath, containerId: `${setting.section} ${containerPath}` }
}

/**
 * In Compose, `$$` is a literal dollar sign. This turns `a$$b$HOST` into `a$b${HOST}`. The resulting `$b` must not be taken for a variable
 * later, so the setting is marked as verbatim. In a verbatim value, only references with braces are expanded, so `$HOST` gets braces.
 */
function unescapeDollars(setting: Setting): Setting {
  const isComposeVariable = /(?:^|\.)environment\./.test(setting.name)
  if (!isComposeVariable || !setting.value.includes('$$')) return setting
  const value = setting.value.replace(/\$(?:\$|\w+)/g, match => (match === '$$' ? '$' : `\${${match.slice(1)}}`))
  return { ...setting, value, isVerbatim: true }
}
