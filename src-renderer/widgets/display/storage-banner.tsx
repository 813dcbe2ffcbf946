import { Banner } from './states.tsx'
import type { StorageProblem } from './storage-problems.ts'

/** Storage problems that do not go away by themselves. */
export function StorageBanner({ troubles }: { readonly troubles: readonly StorageProblem[] }) {
  if (troubles.length === 0) return null
  return (
    <Banner tone="bad">
      {troubles.map(({ key, text }) => (
        <div key={key}>{text}</div>
      ))}
    </Banner>
  )
}
