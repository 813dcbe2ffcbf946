// The environment of the user's programs, such as token commands, kubectl and ssh. The login shell's variables never enter `process.env`,
// from which the app takes its own credentials and settings.
import { existsSync } from 'node:fs'
import type { Environment } from './child-processes.ts'

/** Variables that choose an account, or the files that hold one. With them, a saved connection could authenticate as someone else. */
const identityPatterns = [
  /^(AWS|AZURE|ARM|AAD|MSI|IDENTITY|GOOGLE|GCLOUD|GCP|GCE|CLOUDSDK|OCI|IBMCLOUD|ALIBABA|ALIBABACLOUD|ALICLOUD)_/i,
  /^(KRB5|(KUBERNETES|VAULT|TELEPORT|CONFLUENT|KAFKA|OKTA|OP|SAML2AWS)_)/i,
  /(^|_)(TOKEN|SECRET|PASSWORD|PASSPHRASE|CREDENTIALS?|KEY|APIKEY|PROFILE|ACCOUNT|TENANT|USERNAME|CLIENT_?ID)(_|$)/i,
]
/** These match the patterns above, but only help a vendor's CLI to run. */
const toolSettings = /^(CLOUDSDK_PYTHON(_\w+)?|CLOUDSDK_CORE_CUSTOM_CA_CERTS_FILE|AWS_CA_BUNDLE)$/
/** The app's own settings, and the state of the shell that was read. */
const processState = /^((BROKERBENCH|ELECTRON)_\w*|_|PWD|OLDPWD|SHLVL|TERM|GPG_TTY)$/

const isShared = (name: string): boolean =>
  toolSettings.test(name) || !(processState.test(name) || identityPatterns.some(pattern => pattern.test(name)))

/** Returns the variables of a login shell that programs may get. */
export function selectShellVariables(shell: Environment): Environment {
  const selected = Object.fromEntries(Object.entries(shell).filter(([name]) => isShared(name)))
  const defaultKubeconfig = `${shell['HOME']}/.kube/config`
  // In kubectl's list, the first file that defines something wins. So the shell's files add contexts, but replace no context or user.
  if (shell['KUBECONFIG'] && existsSync(defaultKubeconfig))
    selected['KUBECONFIG'] = joinUnique([defaultKubeconfig, ...splitList(shell['KUBECONFIG'])])
  return selected
}

const homebrewFolders = ['/opt/homebrew/bin', '/usr/local/bin']

/** `linux` is the console from which a whole desktop session was started. */
export const namesTerminal = ({ TERM = '' }: Environment): boolean => !['', 'dumb', 'linux', 'unknown'].includes(TERM)

/** The shell's PATH precedes a launcher's, but not one that a terminal's script may have chosen. Other variables only fill gaps. */
export function mergeEnvironments(own: Environment, shell: Environment, platform: NodeJS.Platform): Environment {
  if (platform === 'win32') return own
  // A relative entry would depend on the folder in which the app happens to run.
  const shellFolders = splitList(shell['PATH']).filter(folder => folder.startsWith('/'))
  const ownFolders = splitList(own['PATH'])
  const folders = [
    ...(namesTerminal(own) ? [...ownFolders, ...shellFolders] : [...shellFolders, ...ownFolders]),
    ...(platform === 'darwin' ? homebrewFolders : []),
  ]
  return { ...shell, ...own, ...(folders.length > 0 && { PATH: joinUnique(folders) }) }
}

const splitList = (list: string | undefined): string[] => list?.split(':') ?? []
const joinUnique = (entries: readonly string[]): string => [...new Set(entries)].join(':')

let shellVariables: Promise<Environment> | undefined

/** Makes this process's programs wait for these variables. The promise must resolve by a deadline, and never reject. */
export function setShellVariables(variables: Promise<Environment> | undefined): void {
  shellVariables = variables
}

/** Undefined unless the app reads the login shell. */
export const getShellVariables = (): Promise<Environment> | undefined => shellVariables

/** Adds the likely cause to the message about a missing program, if the login shell has reported no variables. */
export async function explainMissingProgram(message: string): Promise<string> {
  const variables = await shellVariables
  if (variables === undefined || Object.keys(variables).length > 0) return message
  return `${message}. The app cannot read the login shell's environment: its log says why`
}

/** Returns the environment with which to start any of the user's programs. Waits if the login shell is still being read. */
export async function loadUserEnvironment(own: Environment = process.env): Promise<Environment> {
  return mergeEnvironments(own, (await shellVariables) ?? {}, process.platform)
}
