// Kubernetes manifests, Helm values and Compose files wrap an application's settings in structures of their own. This module
// receives a document as flat settings with dotted names, and removes that wrapping:
// - A container's variable: `env.0.name=KAFKA_USER` and `env.0.value=alice` become `KAFKA_USER=alice`.
// - An entry of a Secret or ConfigMap: `data.password=czNjcmV0` in a Secret becomes `password=s3cret`.
// - An embedded file: `data.application.properties` is replaced with the settings in its value.
// Each container, resource and file gets its own `section`, a unique label that keeps its settings apart from those of the others.
import { isInProfile, type Setting, type SettingsText } from '../connection-draft.ts'
import { unwrapContainerVariables } from './container-variables.ts'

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
  const withPlainVariables = unwrapContainerVariables(settings, manifest)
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
