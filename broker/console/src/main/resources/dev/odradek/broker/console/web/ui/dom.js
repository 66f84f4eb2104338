// Preact, as the build unpacks it into lib/: index.html runs both of its files before any module.
export const { h, render, Fragment, createContext } = globalThis.preact
export const { useContext, useEffect, useLayoutEffect, useRef, useState } = globalThis.preactHooks
