# SPDX-License-Identifier: Apache-2.0
#
# The component `wheel`: what pip installs. With FRAG_TRAINER it is the distribution libfrag-train
# (trainer/pyproject.toml), otherwise libfrag (pyproject.toml). Programs keep their places in bin/
# and libexec/, below a Python package that starts them.
if(FRAG_TRAINER)
  set(package libfrag_train)
  set(programs fragtrain)
  set(helpers fragtrain-learn fragtrain-measure)
  install(FILES LICENSE DESTINATION ${SKBUILD_METADATA_DIR}/licenses COMPONENT wheel)
else()
  set(package libfrag_programs)
  set(programs frag fragagg fragboinc fragd)
  set(helpers frag-workbench)
endif()
install(FILES python/wheel/launcher.py DESTINATION ${package} RENAME __init__.py COMPONENT wheel)
install(TARGETS ${programs} RUNTIME DESTINATION ${package}/${CMAKE_INSTALL_BINDIR} COMPONENT wheel)
install(TARGETS ${helpers} RUNTIME DESTINATION ${package}/${FRAG_HELPER_DIR} COMPONENT wheel)
add_custom_target(wheel_programs)
add_dependencies(wheel_programs ${programs} ${helpers})
