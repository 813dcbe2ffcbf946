import { type ReactNode, useState } from 'react'
import { Button } from '../controls/button.tsx'
import { texts } from '../texts.ts'

const pageSize = 100

/** Returns the first page of a list whose rows differ in height, and a button that adds the next page if there is one. */
export function usePaged<Item>(items: readonly Item[]): readonly [shown: readonly Item[], moreButton: ReactNode] {
  const [count, setCount] = useState(pageSize)
  const moreButton = items.length > count && (
    <div>
      <Button onClick={() => setCount(count + pageSize)}>{texts.showMore(count, items.length)}</Button>
    </div>
  )
  return [items.slice(0, count), moreButton]
}
