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
  const entries = unwrapVariables(settings, manifest).map(setting => unwrapDataEntry(setting, manifest))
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
  const hasData = kind === 'Secret' || kind === 'ConfigMap'
  if (!hasData || key === undefined) return { setting, wasBase64: false }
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

/** Turns the variables of each container into settings with their plain names, in a section of their own. */
function unwrapVariables(settings: readonly Setting[], manifest: Manifest): Setting[] {
  const moveToContainerSection = createSectionAssigner(manifest)
  const itemFields = settings.map(parseItemField)
  const variableNames = findVariableNames(itemFields.filter(it => it !== undefined))
  return settings.flatMap((setting, index) => {
    // Kubernetes lists each variable as an item with the fields `name` and `value`.
    const itemField = itemFields[index]
    const variableName = itemField && variableNames.get(itemField.itemId)
    if (itemField !== undefined && variableName !== undefined) {
      // An item results in one variable, at its `value` or at the first subfield of its `valueFrom`. Its other fields are dropped.
      const isDropped = itemField.field === 'name' || isFurtherSubfield(itemField, itemFields[index - 1])
      return isDropped ? [] : [moveToContainerSection(toListedVariable(itemField, variableName))]
    }
    // Compose and Helm write a variable as `NAME: value`.
    const variable = parseMappedVariable(setting)
    return variable === undefined ? [setting] : [moveToContainerSection(variable)]
  })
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

/** For example, `valueFrom.secretKeyRef.key` after `valueFrom.secretKeyRef.name`. */
const isFurtherSubfield = (item: ItemField, previous: ItemField | undefined): boolean =>
  previous?.itemId === item.itemId && previous.field === item.field

/** Returns the last part of a path that is not a list index. */
const findLastName = (path: string): string => path.split('.').findLast(part => /\D/.test(part)) ?? ''

/** Bounds the backtracking of the patterns for names. */
const nameCharactersMax = 500

/** A field of an item in a list of variables, such as `env.0.name` or `env.0.valueFrom.secretKeyRef.key`. */
interface ItemField {
  readonly setting: Setting
  readonly containerPath: string
  /** Identifies the item. It includes the section, because the JSON reader gives each item a section instead of an index. */
  readonly itemId: string
  /** `name`, `value` or `valueFrom`. */
  readonly field: string
}

/** An item of a list such as `env`, `extraEnvVars` or `secrets`, with or without its index, or a bare index. */
const listItem = String.raw`\w*(?:[eE]nv|[sS]ecrets)\w*(?:\.\d+)?|\d+`
/**
 * Splits `containers.0.env.1.valueFrom.secretKeyRef.key` into the container's path `containers.0`, the field `valueFrom` and the subfield
 * `.secretKeyRef.key`. The path is matched lazily, and may be absent, so that a list such as `env.0` is not taken for a part of it.
 */
const itemFieldName = new RegExp(
  String.raw`^(?:(?<containerPath>.*?)\.)??(?:${listItem})\.(?<field>name|value|valueFrom)(?<subfield>\..*)?$`,
)

function parseItemField(setting: Setting): ItemField | undefined {
  const { name, section = '' } = setting
  const { containerPath = '', field, subfield = '' } = itemFieldName.exec(name.slice(0, nameCharactersMax))?.groups ?? {}
  // A variable's name is a plain string, so `name.first` must belong to some other list.
  if (field === undefined || (field === 'name' && subfield !== '')) return undefined
  const itemPath = name.slice(0, name.length - field.length - subfield.length)
  return { setting, containerPath, field, itemId: `${section} ${itemPath}` }
}

/** Returns the names by item id, for the items that have both a name and a value. */
function findVariableNames(fields: readonly ItemField[]): Map<string, string> {
  const itemsWithValue = new Set(fields.filter(it => it.field !== 'name').map(it => it.itemId))
  const nameFields = fields.filter(it => it.field === 'name' && itemsWithValue.has(it.itemId))
  return new Map(nameFields.map(it => [it.itemId, it.setting.value]))
}

/** Creates the variable for a `value` or `valueFrom` field. The text does not contain the value that `valueFrom` refers to. */
function toListedVariable({ setting, containerPath }: ItemField, name: string): Variable {
  const value = setting.name.endsWith('.value') ? setting.value : unresolvedValue
  // The JSON reader appends a number to the section of each item. Removing it puts all items of a list into one container.
  const listSection = setting.section?.replace(/ \d+$/, '')
  return { setting: { ...setting, name, value }, containerPath, containerId: `${listSection} ${containerPath}` }
}

const composeVariable = /^(?<containerPath>services\.[^.]+)\.environment\.(?<name>.+)$/
/** A name such as `app.extraEnv.KAFKA_USER`. Outside of Compose, only the capitals show that it is a variable. */
const helmVariable = /^(?:(?<containerPath>.*)\.)?\w*[eE]nv\w*\.(?<name>[A-Z][A-Z0-9_]*)$/

/** Recognizes a variable that is written as `NAME: value`. */
function parseMappedVariable(setting: Setting): Variable | undefined {
  const fullName = setting.name.slice(0, nameCharactersMax)
  const { containerPath = '', name } = (composeVariable.exec(fullName) ?? helmVariable.exec(fullName))?.groups ?? {}
  if (name === undefined) return undefined
  return { setting: { ...unescapeDollars(setting), name }, containerPath, containerId: `${setting.section} ${containerPath}` }
}

/**
 * In Compose, `$$` is a literal dollar sign. The result is marked as verbatim, so that a literal `$b` is not expanded later. Real
 * references get braces, which keeps them working: `a$$b$HOST` becomes `a$b${HOST}`.
 */
function unescapeDollars(setting: Setting): Setting {
  if (!/(?:^|\.)environment\./.test(setting.name) || !setting.value.includes('$$')) return setting
  const value = setting.value.replace(/\$(?:\$|\w+)/g, match => (match === '$$' ? '$' : `\${${match.slice(1)}}`))
  return { ...setting, value, isVerbatim: true }
}
