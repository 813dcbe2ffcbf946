// Finds the environment variables of the containers in a deployment file, which arrives as flat settings with dotted names. Kubernetes has
// *listed* variables, which are items with a name and a value. Compose and Helm have *mapped* ones, which are written as `NAME: value`.
// Each variable gets its plain name, and the `section` of its container: a label that keeps it apart from other containers' variables.
// Example: `services.billing.environment.KAFKA_USER=alice` becomes `KAFKA_USER=alice` in the section `billing 1 0`.
import type { Setting } from '../connection-draft.ts'
import { matchedNameCharactersMax, mergeListedVariables, type SettingWithContainer } from './listed-variables.ts'

/** The YAML or JSON document that the settings come from. */
interface SourceDocument {
  /** The name of the Kubernetes resource, or else empty. */
  readonly title: string
  readonly documentNumber: number
}

/** Settings that are not variables stay as they are. */
export function unwrapContainerVariables(settings: readonly Setting[], { title, documentNumber }: SourceDocument): Setting[] {
  const entries = mergeListedVariables(settings).map(it => (it.container === undefined ? unwrapMappedVariable(it.setting) : it))
  const sectionsByContainer = new Map<string, string>()
  return entries.map(({ setting, container }) => {
    if (container === undefined) return setting
    const label = title === '' ? findLastName(container.path) : title
    // The two numbers only make the section unique.
    const section = sectionsByContainer.get(container.id) ?? `${label} ${documentNumber} ${sectionsByContainer.size}`
    sectionsByContainer.set(container.id, section)
    return { ...setting, section, isContainer: true }
  })
}

/** Returns the last part of a path that is not a list index. */
const findLastName = (path: string): string => path.split('.').findLast(part => /\D/.test(part)) ?? ''

const composeVariable = /^(?<containerPath>services\.[^.]+)\.environment\.(?<name>.+)$/
/** A name such as `app.extraEnv.KAFKA_USER`. Outside of Compose, only the capitals show that it is a variable. */
const helmVariable = /^(?:(?<containerPath>.*)\.)?\w*[eE]nv\w*\.(?<name>[A-Z][A-Z0-9_]*)$/

/** If the setting is a mapped variable, returns it with its plain name and its container. Otherwise returns it unchanged. */
function unwrapMappedVariable(setting: Setting): SettingWithContainer {
  const fullName = setting.name.slice(0, matchedNameCharactersMax)
  const { containerPath = '', name } = (composeVariable.exec(fullName) ?? helmVariable.exec(fullName))?.groups ?? {}
  if (name === undefined) return { setting }
  const container = { path: containerPath, id: `${setting.section} ${containerPath}` }
  return { setting: { ...unescapeDollars(setting), name }, container }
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
