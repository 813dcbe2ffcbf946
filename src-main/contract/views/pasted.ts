import type { ConnectionSecurity, RegistrySettings } from './app.ts'

/** The connection settings found in pasted text. They include secrets, so they are only returned to the UI that sent the text. */
export interface PastedConnection {
  /** The detected format, such as `a Java properties file`. */
  readonly form: string
  readonly bootstrap: readonly string[] | null
  /** Only the fields that the text sets are present. */
  readonly security: { readonly [Field in keyof ConnectionSecurity]?: ConnectionSecurity[Field] | undefined }
  readonly secrets: {
    readonly password?: string | undefined
    readonly keyPem?: string | undefined
    readonly oauthSecret?: string | undefined
    readonly sessionToken?: string | undefined
    readonly registryPassword?: string | undefined
    readonly registryToken?: string | undefined
    readonly registryClientSecret?: string | undefined
  }
  readonly registry: Readonly<Partial<Record<'url' | 'username' | 'logicalCluster' | 'identityPool', string | undefined>>> &
    Pick<RegistrySettings, 'oauth'>
  /** The names of the settings that were used. */
  readonly taken: readonly string[]
  /** Where each setting that was used came from. */
  readonly sources: readonly SettingSource[]
  /** Connection settings that could not be used, with advice: one sentence each. */
  readonly problems: readonly string[]
  /** Set only for the CLI: the problems that do not stop a command. For the UI, these are included in `problems`. */
  readonly warnings?: readonly string[]
  /** The names of settings without effect here, such as those of producers and consumers. */
  readonly withoutEffect: readonly string[]
  /** The names of settings that were not recognized. */
  readonly unknown: readonly string[]
  /** The names of settings that seem to belong to another service, such as `SMTP_USER` next to `KAFKA_BROKERS`. */
  readonly outOfScope: readonly string[]
  /** Passwords of key stores that could not be read here. They are tried when the user selects the files. */
  readonly storePasswords: readonly string[]
  /** The names of the clusters, if the text has several. Only the settings of one were used. */
  readonly clusters?: readonly string[]
}

export interface SettingSource {
  readonly name: string
  /** The line of the pasted text, starting at 1. */
  readonly line: number
  /** Null if the value may contain a secret. */
  readonly value: string | null
}

/** The content of a key store or PEM file. */
export interface KeyStoreContents {
  readonly trustedPem: string | null
  readonly certificatePem: string | null
  readonly keyPem: string | null
  /** For example `the key of zoe, 2 certificates to trust`. */
  readonly summary: string
}
