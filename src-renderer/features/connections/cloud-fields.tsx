import { TextField } from '../../widgets/fields.tsx'
import type { FieldsProps } from './security-fields.tsx'
import styles from './connections.module.css'
import { texts } from './texts.ts'

const words = texts.cloud

/** Confluent Cloud accepts a token only with the ids of the registry and of an identity pool. */
export function CloudFields({ draft, change, kept }: Pick<FieldsProps, 'draft' | 'change' | 'kept'>) {
  const { logicalCluster, identityPool } = draft
  const hasToken = draft.registryToken.text !== '' || kept?.registryToken === true
  if (draft.registryUrl === '' || (!hasToken && logicalCluster === '' && identityPool === '')) return null
  return (
    <fieldset className={styles.group}>
      <legend>{words.title}</legend>
      <div className={styles.pair}>
        <TextField
          label={words.logicalCluster}
          mono
          value={logicalCluster}
          onChange={text => change({ logicalCluster: text.trim() })}
          placeholder={words.logicalClusterPlaceholder}
        />
        <TextField
          label={words.identityPool}
          mono
          value={identityPool}
          onChange={text => change({ identityPool: text.trim() })}
          placeholder={words.identityPoolPlaceholder}
        />
      </div>
    </fieldset>
  )
}
