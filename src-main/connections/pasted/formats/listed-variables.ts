// Finds the environment variables that a Kubernetes manifest has as items of a list. The manifest arrives as flat settings with dotted
// names, in which each item is spread over several settings: a `name`, and either a `value` or a reference below `valueFrom`.
// Example: `containers.0.env.1.name=KAFKA_USER` and `containers.0.env.1.value=alice` are merged into `KAFKA_USER=alice`.
// Settings from JSON have no list index in their names (`containers.env.name`). Each item has its own `section` label instead.
import type { Setting } from '../connection-draft.ts'
import { unresolvedValue } from './yaml-text.ts'

export interface SettingWithContainer {
  readonly setting: Setting
  /** Set if the setting is an environment variable. Its `id` is equal for the variables of one container. */
  readonly container?: { readonly path: string; readonly id: string }
}

/** A setting that is one field of a list item. */
interface ItemField {
  readonly setting: Setting
  /** The start of the setting's name, such as `containers.0`. */
  readonly containerPath: string
  /** Equal for the fields of one item. It combines the section, for JSON, and the name with its index, for YAML. */
  readonly itemId: string
  /** `name`, `value` or `valueFrom`. */
  readonly field: string
}

/** Replaces the settings of each listed variable with a single one. All other settings stay as they are. */
export function mergeListedVariables(settings: readonly Setting[]): SettingWithContainer[] {
  const itemFields = settings.map(parseItemField)
  const variableNames = findVariableNames(itemFields.filter(it => it !== undefined))
  return settings.flatMap((setting, index): SettingWithContainer[] => {
    const itemField = itemFields[index]
    const variableName = itemField === undefined ? undefined : variableNames.get(itemField.itemId)
    if (itemField === undefined || variableName === undefined) return [{ setting }]
    // The variable replaces the first setting of the item's value. The item's other settings are dropped.
    return isFirstValueField(itemField, itemFields[index - 1]) ? [toVariable(itemField, variableName)] : []
  })
}

/** Longer names are truncated before a pattern is matched, because the patterns would be slow on them. */
export const matchedNameCharactersMax = 500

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
  const { containerPath = '', field, subfield = '' } = itemFieldName.exec(name.slice(0, matchedNameCharactersMax))?.groups ?? {}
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

/** True for `value`, and for the first of the settings below `valueFrom`, such as `secretKeyRef.name` before `secretKeyRef.key`. */
function isFirstValueField({ itemId, field }: ItemField, previous: ItemField | undefined): boolean {
  const continuesPreviousField = previous?.itemId === itemId && previous.field === field
  return field !== 'name' && !continuesPreviousField
}

/** Creates the variable for a `value` or `valueFrom` field. `valueFrom` refers to a value outside the text, so it gets a placeholder. */
function toVariable({ setting, containerPath }: ItemField, name: string): SettingWithContainer {
  const value = setting.name.endsWith('.value') ? setting.value : unresolvedValue
  // In JSON, the items of the list in the section `spec 1` have the sections `spec 1 2`, `spec 1 3` and so on. Without the last number,
  // they all get the same container id.
  const listSection = setting.section?.replace(/ \d+$/, '')
  return { setting: { ...setting, name, value }, container: { path: containerPath, id: `${listSection} ${containerPath}` } }
}
