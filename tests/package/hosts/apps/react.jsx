// Typical usage in React: attributes are ordinary props.

import { useState } from 'react';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';

function Chapter() {
  const [{ shown, ...props }, change] = useState(window.first);
  window.change = (changed) => flushSync(() => change((before) => ({ ...before, ...changed })));
  return (
    <main>
      <h1>A chapter in React</h1>
      {shown && <consensus-lab {...props} />}
    </main>
  );
}

createRoot(document.querySelector('#app')).render(<Chapter />);
