/** The `main.ts` of the first release loads this file first. */
import "./preload";
