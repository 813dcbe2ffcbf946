// The collapsible part of the connection dialog, with everything but the bootstrap address. Each group of fields gets the same props:
// `draft` is the form's unsaved state, `change` updates it, and `problems` has the error message of each invalid field.
import { useId, type ComponentProps } from 'react'
import { useConnections } from '../../../common/cluster/connections.ts'
import { Checkbox, TextField } from '../../../widgets/controls/fields.tsx'
import { describeSecretStorage } from '../connection-text.ts'
import styles from '../connections.module.css'
import { dialogTexts } from './dialog-texts.ts'
import type { FieldsProps } from './draft.ts'
import { GlueFields, ServiceFields } from './service-fields.tsx'
import { TunnelFields } from './tunnel-fields.tsx'
import { SecurityFields } from '../security/security-fields.tsx'

const words = dialogTexts.dialog

interface MoreOptionsProps extends FieldsProps {
  /** Only a remote cluster has settings for reaching its brokers. */
  readonly isRemote: boolean
  /** Whether the connection can have services: a schema registry, AWS Glue and Kafka Connect. */
  readonly hasServices: boolean
}

export function MoreConnectionOptions({ isRemote, hasServices, ...fields }: MoreOptionsProps) {
  const { draft, change } = fields
  const secretStorage = useSecretStorage()
  return (
    <div className={styles.folded}>
      <div className={styles.pair}>
        <TextField
          label={words.name}
          value={draft.name}
          onChange={name => change({ name })}
          placeholder={words.namePlaceholder}
          maxLength={100}
        />
        <ColourChoice value={draft.colour} onChange={colour => change({ colour })} />
      </div>
      {isRemote && <Checkbox label={words.readOnly} checked={draft.readOnly} onChange={readOnly => change({ readOnly })} />}
      {isRemote && (
        <Checkbox
          label={words.backgroundLagHistory}
          checked={draft.backgroundLagHistory}
          onChange={backgroundLagHistory => change({ backgroundLagHistory })}
        />
      )}
      {isRemote && <TunnelFields {...fields} />}
      {isRemote && <SecurityFields {...fields} />}
      {hasServices && <Services {...fields} />}
      <p className="muted">{describeSecretStorage(secretStorage)}</p>
    </div>
  )
}

/** All connections use the same secret storage, so the first one is representative. */
const useSecretStorage = () => useConnections(state => state.connections[0]?.secretsKept.where ?? 'session')

const Services = (props: Omit<ComponentProps<typeof ServiceFields>, 'service'>) => (
  <>
    <ServiceFields service="registry" {...props} />
    <CloudFields {...props} />
    <GlueFields {...props} />
    <ServiceFields service="connect" {...props} />
  </>
)

/** Confluent Cloud accepts a token only together with the ids of the registry and an identity pool. */
function CloudFields({ draft, change, storedSecrets }: Pick<FieldsProps, 'draft' | 'change' | 'storedSecrets'>) {
  const { logicalCluster, identityPool } = draft
  const hasToken = draft.registryToken.text !== '' || draft.registryTokenUrl !== '' || storedSecrets?.registryToken === true
  const hasCloudIds = logicalCluster !== '' || identityPool !== ''
  const isRelevant = draft.registryUrl !== '' && (hasToken || hasCloudIds)
  if (!isRelevant) return null
  return (
    <fieldset className={styles.group}>
      <legend>{dialogTexts.cloud.title}</legend>
      <div className={styles.pair}>
        <TextField
          label={dialogTexts.cloud.logicalCluster}
          mono
          value={logicalCluster}
          onChange={text => change({ logicalCluster: text.trim() })}
          placeholder={dialogTexts.cloud.logicalClusterPlaceholder}
        />
        <TextField
          label={dialogTexts.cloud.identityPool}
          mono
          value={identityPool}
          onChange={text => change({ identityPool: text.trim() })}
          placeholder={dialogTexts.cloud.identityPoolPlaceholder}
        />
      </div>
    </fieldset>
  )
}

const colourNames = words.colours

/** The colours that a connection can have. A token is the name of a CSS variable, and null lets the app choose. */
const colours: readonly (readonly [token: string | null, label: string])[] = [
  [null, colourNames.automatic],
  ['accent', colourNames.teal],
  ['info', colourNames.blue],
  ['good', colourNames.green],
  ['warn', colourNames.amber],
  ['p4', colourNames.orange],
  ['bad', colourNames.red],
  ['number', colourNames.violet],
]

function ColourChoice(props: { readonly value: string | null; readonly onChange: (value: string | null) => void }) {
  const name = useId()
  return (
    <fieldset className={styles.colours}>
      <legend className="muted">{words.colour}</legend>
      {colours.map(([token, label]) => (
        <label key={label} title={label}>
          <input
            type="radio"
            name={name}
            className="visually-hidden"
            checked={props.value === token}
            onChange={() => props.onChange(token)}
          />
          <span
            className={styles.colour}
            style={{ '--swatch': `var(--${token ?? 'line-strong'})` } as React.CSSProperties}
            aria-hidden
          />
          <span className="visually-hidden">{label}</span>
        </label>
      ))}
    </fieldset>
  )
}
